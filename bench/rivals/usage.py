"""Finds the processes of a machine, and reads their CPU time and memory from /proc."""

import array
import contextlib
import dataclasses
import mmap
import os
import pathlib
import re
import time
from collections.abc import Iterable, Iterator

MEGABYTE = 1024 * 1024
PRESENT_FILE_PAGE = 1 << 63 | 1 << 61
"""The bits of a /proc/PID/pagemap entry for a resident page of a file or of shared memory."""


@dataclasses.dataclass(frozen=True)
class Memory:
    private_megabytes: float
    total_megabytes: float


def processes_in(root: pathlib.Path) -> list[int]:
    """Returns the processes whose root directory is `root`."""
    wanted, pids = root.stat(), []
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.path.samestat(os.stat(f"/proc/{name}/root"), wanted):
                pids.append(int(name))
    return pids


def title_of(pid: int) -> str:
    """Returns the command line of a process, or an empty string if the process has ended."""
    try:
        return pathlib.Path(f"/proc/{pid}/cmdline").read_text().replace("\0", " ")
    except OSError:
        return ""


def name_of(pid: int) -> str:
    """Returns the name of a process's program, or an empty string if the process has ended."""
    try:
        return pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
    except OSError:
        return ""


def cpu_seconds(pids: Iterable[int], with_children: bool = True) -> float:
    """`with_children` includes child processes that have ended, such as old nginx workers."""
    total = 0.0
    for pid in pids:
        with contextlib.suppress(OSError):
            total += time.clock_gettime(~pid << 3 | 2)  # The result of clock_getcpuclockid(3).
            if with_children:
                fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
                total += (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
    return total


def resident_file_pages(pid: int) -> Iterator[tuple[str, str, int]]:
    """Yields the device, inode and page number of each resident page that is not private."""
    with open(f"/proc/{pid}/pagemap", "rb", buffering=0) as pagemap:
        for line in pathlib.Path(f"/proc/{pid}/maps").read_text().splitlines():
            addresses, _, offset, device, inode = line.split()[:5]
            if inode == "0":
                continue
            first, end = (int(address, 16) // mmap.PAGESIZE for address in addresses.split("-"))
            entries = array.array("Q", os.pread(pagemap.fileno(), (end - first) * 8, first * 8))
            for page, entry in enumerate(entries, int(offset, 16) // mmap.PAGESIZE):
                if entry & PRESENT_FILE_PAGE == PRESENT_FILE_PAGE:
                    yield device, inode, page


def private_megabytes(pids: Iterable[int]) -> float:
    """Returns the sum of Pss_Anon."""
    kilobytes = 0
    for pid in pids:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            rollup = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text()
            kilobytes += sum(map(int, re.findall(r"^Pss_Anon: +(\d+)", rollup, re.M)))
    return kilobytes / 1024


def memory_of(pids: list[int]) -> Memory:
    """The total is the PSS that the processes would have if no other process used their program
    files and libraries: each resident page counts once, in full. The kernel's own PSS would depend
    on the other products and on the benchmark's clients."""
    private = private_megabytes(pids)
    pages: set[tuple[str, str, int]] = set()
    for pid in pids:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            pages.update(resident_file_pages(pid))
    return Memory(private, private + len(pages) * mmap.PAGESIZE / MEGABYTE)
