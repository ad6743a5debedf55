// Preloaded into a collector, this records what a failure of the power would leave: for each file that was synchronized, its
// size (inode, time of its creation, size), and for each folder, the names in it (name, inode).
// While the file that CAUSET_GATE names exists, the disk hangs.
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// What is recorded was there before the call, so that nothing counts as durable too early.
static int synchronize(long call, int file) {
    char line[1 << 16];
    int length = 0;
    struct statx about;
    statx(file, "", AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME, &about);
    if (S_ISDIR(about.stx_mode)) {
        DIR *folder = fdopendir(openat(file, ".", O_RDONLY | O_DIRECTORY));
        length = sprintf(line, "\nnames");
        for (struct dirent *entry; (entry = readdir(folder));)
            length += snprintf(line + length, sizeof line - 8 - length, "/%s/%lu", entry->d_name, (long)entry->d_ino);
        closedir(folder);
    } else {
        length = sprintf(line, "\nsize/%llu/%lld%09u/%llu", about.stx_ino, about.stx_btime.tv_sec,
                         about.stx_btime.tv_nsec, about.stx_size);
    }
    while (getenv("CAUSET_GATE") && access(getenv("CAUSET_GATE"), F_OK) == 0) usleep(1000);
    long result = syscall(call, file);
    // Whoever is killed while writing leaves a line without an end.
    length += sprintf(line + length, "/end");
    int log = open(getenv("CAUSET_DURABLE"), O_WRONLY | O_APPEND | O_CREAT, 0600);
    if (result == 0 && write(log, line, length) != length) abort();
    close(log);
    return result;
}

int fsync(int file) { return synchronize(SYS_fsync, file); }
int fdatasync(int file) { return synchronize(SYS_fdatasync, file); }
