// Appends what Go's runtime makes of its process to /data/log, as client.c does.
package main

import (
	"hash/maphash"
	"os"
	"strconv"
	"strings"
)

func main() {
	var hash maphash.Hash // The runtime seeds it from AT_RANDOM.
	program, _ := os.Executable()
	lines := append([]string{"random " + strconv.FormatUint(hash.Sum64(), 16), program}, os.Args...)
	lines = append(append(lines, os.Environ()...), strconv.Itoa(os.Getpagesize()), "ended\n")
	log, _ := os.OpenFile("/data/log", os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	log.WriteString(strings.Join(lines, "\n"))
}
