// Appends what Rust's library makes of its process to /data/log, as client.c does.
use std::hash::{BuildHasher, Hasher};
use std::io::Write;

fn main() -> std::io::Result<()> {
    let random = std::collections::hash_map::RandomState::new().build_hasher().finish();
    let facts = (std::env::current_exe()?, std::env::args(), std::env::vars().collect::<Vec<_>>());
    let joined = std::thread::spawn(|| std::panic::catch_unwind(|| panic!()).is_err()).join().ok();
    let mut log = std::fs::OpenOptions::new().append(true).create(true).open("/data/log")?;
    log.write_all(format!("random {:x}\n{:?}\n{:?}\nended\n", random, facts, joined).as_bytes())
}
