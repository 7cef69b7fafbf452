"""Lets kvm-guest.py compare the registers of the guest's devices and processors with their values at its start.

The guest does not configure its devices again after its boot, so only a migration can change these registers.
All ranges of ports and of device memory that Linux lists are read, the registers behind the selectors of WINDOWS, the
configuration of each PCI device, and each MSR that answers. A register has to keep its value unless EXCEPTIONS or CHANGING_BITS
has a row for it. If you give the guest a device, you may need a further row.

A register that is lost gets its value after a reset. So the guest first writes other values where Linux has left that one.
"""
import ctypes
import mmap
import os
import struct
import time
from collections.abc import Callable, Iterator

RANGE_BYTES = 0x180  # So much of each range is read. The last timer of the HPET ends below that.
WORD_BYTES = 4
ALL = range(RANGE_BYTES)
PORTS, MEMORY, CONFIGURATION, MSRS = "the ports", "the memory", "the PCI configuration", "the MSRs"
SELECTED = "the registers behind a selector"
PCI_DEVICES, PROCESSORS = "/sys/bus/pci/devices", "/dev/cpu"
READ_PORT = bytes.fromhex("89fa ec c3")  # mov edx, edi; in al, dx; ret
WRITE_PORT = bytes.fromhex("89fa 89f0 ee c3")  # mov edx, edi; mov eax, esi; out dx, al; ret

MSR_BYTES = 8
# These ranges are tried: the architectural MSRs, those of KVM, and those of AMD.
MSR_RANGES = (range(0x900), range(0xD90, 0xDB0), range(0x4B564D00, 0x4B564D20), range(0xC0000080, 0xC0000120),
              range(0xC0010000, 0xC0010300), range(0xC0011000, 0xC0011040))
VARIABLE_MTRRS, MTRR_IS_VALID = range(0x200, 0x210), 1 << 11  # Each has a base, and then a mask with that bit.
MACHINE_CHECK_BANKS = range(0x400, 0x480)  # Each has a control, a status, an address and a further register.
TSC_AUX, HOST_SAVE_AREA = 0xC0000103, 0xC0010117
MSR_NAMES = {"APIC_BASE": (0x1B,), "SYSENTER": range(0x174, 0x177), "PAT": (0x277,), "MTRR": range(0x200, 0x300),
             "machine check": (*range(0x179, 0x17C), *MACHINE_CHECK_BANKS), "x2APIC": range(0x800, 0x900),
             "KVM's clock": (0x11, 0x12, 0x4B564D00, 0x4B564D01), "KVM's asynchronous faults": (0x4B564D02, 0x4B564D06, 0x4B564D07),
             "KVM's steal time": (0x4B564D03,), "KVM's end of interrupt": (0x4B564D04,), "EFER": (0xC0000080,),
             "SYSCALL": range(0xC0000081, 0xC0000085), "TSC_AUX": (TSC_AUX,), "VM_HSAVE_PA": (HOST_SAVE_AREA,)}

PERF_EVENT_OPEN, BREAKPOINT_EVENT, ON_WRITE, BREAKPOINTS = 298, 5, 2, 4

# A device may ask something of its driver, as a NIC does for an announcement. So a change counts only if it lasts.
READINGS = 2
DRIVER_SECONDS = 0.02

HPET, HPET_PERIOD, HPET_COUNTER = "HPET", 0x04, 0xF0
FEMTOSECONDS = 1e-15
CLOCK_TOLERANCE = 2  # Between two readings, a clock may seem so many times slower or faster than the guest's own.
RTC_RESOLUTION_SECONDS = 1
RTC_PORT, RTC_YEAR, DISTANT_YEAR = 0x70, 9, 0x60  # The year 2060, in binary-coded decimal.

# Each row has a space, the beginnings of names of ranges in it, and the offsets that are not read.
EXCEPTIONS = (
    # These are no registers of a device.
    (MEMORY, ("System RAM", "Kernel ", "Reserved", "reserved", "ACPI ", "System ROM", "Video ROM", "Adapter ROM", "PCI Bus", "pnp "), ALL),
    (PORTS, ("PCI Bus", "pnp "), ALL),
    # The guest reads its local APIC through the MSRs. The first port of a PIC has the lines that ask for an interrupt.
    (MEMORY, ("Local APIC",), ALL),
    (PORTS, ("pic",), (0,)),
    # These show whichever register was chosen last.
    (MEMORY, ("IOAPIC",), ALL),
    (PORTS, ("PCI conf", "rtc", "timer", "QEMU0002", "fw_cfg", "dma1", "dma2"), ALL),
    # Reading takes data or an interrupt away from the driver.
    (PORTS, ("keyboard",), ALL),
    (PORTS, ("serial",), (0,)),
    (PORTS, ("virtio",), (19,)),
    # This word has the generation of a modern virtio device's configuration, which counts the changes.
    (MEMORY, ("virtio",), (0x14,)),
    # These count time.
    (MEMORY, (HPET,), (HPET_COUNTER, HPET_COUNTER + WORD_BYTES)),
    (PORTS, ("ACPI PM_TMR",), ALL),
    # These are the TSC and its deadline, the local APIC's interrupts in progress and timer, and the bases of the running thread.
    (MSRS, ("processor",), (0x10, 0x6E0, 0x80A, *range(0x810, 0x831), 0x838, 0x839, *range(0xC0000100, 0xC0000103))),
    # QEMU 7.2 does lose DE_CFG, in which Linux asks an AMD processor to let LFENCE serialize.
    (MSRS, ("processor",), (0xC0011029,)),
)

# Some devices show a register in a window only after its number has been written to a selector. Each row has a space, the
# beginning of a range's name, the offsets of the selector and of the window, and the numbers.
WINDOWS = (
    (MEMORY, "IOAPIC", 0x00, 0x10, range(0x40)),
    # The numbers are read-back commands, each of which asks for the status of one channel of the PIT.
    *((PORTS, "timer0", 3, channel, (0xE0 | 2 << channel,)) for channel in range(3)),
    # These are the alarm, the settings and the CMOS memory. The others count time, or lose their value when they are read.
    (PORTS, "rtc", 0, 1, (1, 3, 5, 0x0A, 0x0B, *range(0x0D, 0x80))),
)

# Each row has a space, the beginning of a range's name, offsets or numbers of registers, and their bits that change by themselves.
CHANGING_BITS = (
    (PORTS, "ACPI PM1a_EVT_BLK", (0,), 0x01),  # The overflow of PM_TMR.
    (PORTS, "serial", (2,), 0x0F),  # The pending interrupt.
    (SELECTED, "IOAPIC", range(0x10, 0x40, 2), 0x5000),  # An interrupt that is on its way, or in service.
    (SELECTED, "timer0", range(0x100), 0xC0),  # The output, and whether the count has been loaded.
    (SELECTED, "rtc", (0x0A,), 0x80),  # An update of the time in progress.
)

# Linux never uses these registers. The rows are those of CHANGING_BITS without the bits.
SPARE_REGISTERS = ((PORTS, "serial", (7,)), (PORTS, "dma page reg", range(1, 16)), (SELECTED, "rtc", range(0x70, 0x80)))


def is_compared(space: str, name: str, offset: int) -> bool:
    return not any(space == where and name.startswith(names) and offset in offsets for where, names, offsets in EXCEPTIONS)


def changing_bits(space: str, name: str, offset: int) -> int:
    return sum(bits for where, start, offsets, bits in CHANGING_BITS if space == where and name.startswith(start) and offset in offsets)


def is_spare(space: str, name: str, offset: int) -> bool:
    return any(space == where and name.startswith(start) and offset in offsets for where, start, offsets in SPARE_REGISTERS)


def read_text(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


def describe_pci_device(address: str) -> str:
    """Returns the address behind the name of the device's driver."""
    driver = f"{PCI_DEVICES}/{address}/driver"
    return f"{os.path.basename(os.readlink(driver))} {address}" if os.path.exists(driver) else address


def list_ranges(path: str) -> list[tuple[str, int, int]]:
    """Returns the name, the start and the bytes to read of each range of /proc/ioports or /proc/iomem that contains no other."""
    ranges: list[tuple[str, int, int]] = []
    last_depth = 0
    for line in read_text(path).splitlines():
        addresses, _, name = line.partition(" : ")
        start, last = (int(address, 16) for address in addresses.split("-"))
        depth = addresses.count(" ")
        name = describe_pci_device(name)
        if depth > last_depth:
            outer_name = ranges.pop()[0]
            if name.startswith(("PNP", "virtio-pci-modern")):  # These names do not say which device it is.
                name = f"{outer_name} ({name})"
        last_depth = depth
        ranges.append((name, start, min(last + 1 - start, RANGE_BYTES)))
    return ranges


def map_words(address: int) -> memoryview:
    """Maps the rest of a page of device memory. That needs the kernel's option `iomem=relaxed`."""
    offset = address % mmap.PAGESIZE
    memory = os.open("/dev/mem", os.O_RDWR | os.O_SYNC)
    page = mmap.mmap(memory, mmap.PAGESIZE, offset=address - offset)
    os.close(memory)
    return memoryview(page)[offset:].cast("I")


def read_msr(file: int, msr: int) -> int | None:
    """Returns None if the processor lacks the MSR."""
    try:
        return int.from_bytes(os.pread(file, MSR_BYTES, msr), "little")
    except OSError:
        return None


def write_unusual_msrs(file: int) -> None:
    """Gives a value of its own to each MSR that is zero, and whose value has no effect."""
    spare_mtrrs = [msr for msr in VARIABLE_MTRRS if not (read_msr(file, msr | 1) or 0) & MTRR_IS_VALID]
    for msr in (*spare_mtrrs, *MACHINE_CHECK_BANKS[2::4], *MACHINE_CHECK_BANKS[3::4], TSC_AUX, HOST_SAVE_AREA):
        try:
            if read_msr(file, msr) == 0:
                # All of them take the address of a page. In TSC_AUX, Linux reads only the lower bits.
                os.pwrite(file, (msr % 0x1000 * mmap.PAGESIZE).to_bytes(MSR_BYTES, "little"), msr)
        except OSError:
            pass  # This model of the processor lets the guest only read it.


def write_debug_registers(address: int) -> None:
    """Sets all hardware breakpoints, and removes them again. Linux leaves their addresses in DR0 to DR3."""
    events = []
    for index in range(BREAKPOINTS):
        attributes = struct.pack("<II44xIQQ", BREAKPOINT_EVENT, 72, ON_WRITE, address + index, 1)  # struct perf_event_attr
        events.append(ctypes.CDLL(None).syscall(PERF_EVENT_OPEN, attributes, 0, -1, -1, 0))
    for event in events:
        os.close(event)


def describe_register(space: str, name: str, offset: int) -> str:
    if space == SELECTED:
        return f"register {offset:#x} of {name}"
    if space != MSRS:
        return f"offset {offset:#x} in {space} of {name}"
    meaning = next((f" ({meaning})" for meaning, msrs in MSR_NAMES.items() if offset in msrs), "")
    return f"MSR {offset:#x}{meaning} of {name}"


class Ports:
    """Reads and writes a range of ports, as a memoryview does with memory."""

    code = mmap.mmap(-1, mmap.PAGESIZE, prot=mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC)
    code.write(READ_PORT + WRITE_PORT)
    code_address = ctypes.addressof(ctypes.c_char.from_buffer(code))
    read_port = ctypes.CFUNCTYPE(ctypes.c_uint8, ctypes.c_uint16)(code_address)
    write_port = ctypes.CFUNCTYPE(None, ctypes.c_uint16, ctypes.c_uint8)(code_address + len(READ_PORT))

    def __init__(self, start: int) -> None:
        self.start = start

    def __getitem__(self, offset: int) -> int:
        return int(self.read_port(self.start + offset))

    def __setitem__(self, offset: int, value: int) -> None:
        self.write_port(self.start + offset, value)


class Register:
    """One element of a range. `selection` is the index of a selector and the number for it, if the register has one."""

    def __init__(self, key: tuple[str, str, int], cells: Ports | memoryview, index: int, selection: tuple[int, int] | None = None) -> None:
        self.key, self.cells, self.index, self.selection = key, cells, index, selection
        self.steady_bits = ~changing_bits(*key)

    def select(self) -> None:
        if self.selection is not None:
            self.cells[self.selection[0]] = self.selection[1]

    def read(self) -> int:
        self.select()
        return self.cells[self.index] & self.steady_bits

    def write(self, value: int) -> None:
        self.select()
        self.cells[self.index] = value


def list_registers(space: str, path: str, open_range: Callable[[int], Ports | memoryview], cell_bytes: int) -> Iterator[Register]:
    """Yields the registers of all ranges in /proc/ioports or /proc/iomem."""
    for name, start, size in list_ranges(path):
        offsets = [at for at in range(0, size, cell_bytes) if is_compared(space, name, at)]
        windows = [row[2:] for row in WINDOWS if row[0] == space and name.startswith(row[1])]
        if not offsets and not windows:
            continue

        cells, label = open_range(start), f"{name} at {start:#x}"
        yield from (Register((space, label, at), cells, at // cell_bytes) for at in offsets)
        for selector, window, numbers in windows:
            for number in numbers:
                yield Register((SELECTED, label, number), cells, window // cell_bytes, (selector // cell_bytes, number))


class Devices:
    """Remembers the registers and the clocks. Only the creating thread, and threads that it starts later, may read ports."""

    def __init__(self) -> None:
        if ctypes.CDLL(None).iopl(3) != 0:
            raise PermissionError("the kernel does not let the guest read ports")
        self.listed = [*list_registers(PORTS, "/proc/ioports", Ports, 1), *list_registers(MEMORY, "/proc/iomem", map_words, WORD_BYTES)]
        for register in self.listed:
            if is_spare(*register.key) and register.read() == 0:
                register.write(register.key[2])
        # A clock that is lost shows the host's time, so the guest's must not.
        Register((SELECTED, "rtc", RTC_YEAR), Ports(RTC_PORT), 1, (0, RTC_YEAR)).write(DISTANT_YEAR)
        self.timers = [map_words(start) for name, start, _ in list_ranges("/proc/iomem") if name.startswith(HPET)]

        write_debug_registers(Ports.code_address)
        self.processors = []
        for number in os.listdir(PROCESSORS):
            name, file = f"processor {number}", os.open(f"{PROCESSORS}/{number}/msr", os.O_RDWR)
            write_unusual_msrs(file)
            answering = [msr for msrs in MSR_RANGES for msr in msrs if read_msr(file, msr) is not None]
            self.processors.append((name, file, [msr for msr in answering if is_compared(MSRS, name, msr)]))

        self.registers = self.read_registers()
        self.clocks_read = time.monotonic()
        self.clocks = self.read_clocks()

    def read_registers(self) -> dict[tuple[str, str, int], int]:
        registers = {register.key: register.read() for register in self.listed}
        for name, msr_file, msrs in self.processors:
            registers.update({(MSRS, name, msr): read_msr(msr_file, msr) or 0 for msr in msrs})
        for address in os.listdir(PCI_DEVICES):
            name = describe_pci_device(address)
            with open(f"{PCI_DEVICES}/{address}/config", "rb", buffering=0) as file:
                words = memoryview(file.read(RANGE_BYTES)).cast("I")
            registers.update({(CONFIGURATION, name, index * WORD_BYTES): word for index, word in enumerate(words)})
        return registers

    def read_clocks(self) -> dict[str, float]:
        """Returns the seconds that each clock shows."""
        clocks = {"RTC": float(read_text("/sys/class/rtc/rtc0/since_epoch"))}
        for words in self.timers:
            ticks = words[HPET_COUNTER // WORD_BYTES] + (words[HPET_COUNTER // WORD_BYTES + 1] << 32)
            clocks[HPET] = ticks * words[HPET_PERIOD // WORD_BYTES] * FEMTOSECONDS
        return clocks

    def check_registers(self) -> str:
        changed = list(self.registers)
        for _ in range(READINGS):
            found = self.read_registers()
            changed = [key for key in changed if key in found and found[key] != self.registers[key]]
            if not changed:
                return ""
            time.sleep(DRIVER_SECONDS)
        key = changed[0]
        others = f"; {len(changed) - 1} more changed" if len(changed) > 1 else ""
        return f"{describe_register(*key)} changed from {self.registers[key]:#x} to {found[key]:#x}{others}"

    def check_clocks(self) -> str:
        passed = time.monotonic() - self.clocks_read
        for name, seconds in self.read_clocks().items():
            advance = seconds - self.clocks[name]
            if name == "RTC":  # The RTC also runs while the guest is paused, so its advance has no upper limit.
                is_plausible = advance >= passed / CLOCK_TOLERANCE - RTC_RESOLUTION_SECONDS
            else:
                is_plausible = passed / CLOCK_TOLERANCE <= advance <= passed * CLOCK_TOLERANCE
            if not is_plausible:
                return f"the guest's {name} has moved by {advance:+.1f} s in {passed:.1f} s"
        return ""

    def check(self) -> str:
        """Returns what has gone wrong, or an empty text."""
        return self.check_registers() or self.check_clocks()
