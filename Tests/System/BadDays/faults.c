// Lets a test break the disk and the network of a process, when it is loaded with LD_PRELOAD.
//
// While the file HUNG_FILE exists, no sync returns. While FULL_FILE exists, writes to the store's files
// fail with ENOSPC. All sockets get the mark SOCKET_MARK, by which a packet filter finds them.
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static int exists(const char *variable) {
    const int before = errno, found = access(getenv(variable), F_OK) == 0;
    errno = before;
    return found;
}

static int sync_later(long call, int descriptor) {
    while (exists("HUNG_FILE")) usleep(10000);
    return syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_later(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return sync_later(SYS_fdatasync, descriptor); }

static int is_store(int descriptor) {
    char link[32], path[512] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/store.db");
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off_t offset) {
    if (!exists("FULL_FILE") || !is_store(descriptor)) return syscall(SYS_pwrite64, descriptor, bytes, count, offset);
    errno = ENOSPC;
    return -1;
}

int socket(int domain, int type, int protocol) {
    const int mark = atoi(getenv("SOCKET_MARK")), descriptor = syscall(SYS_socket, domain, type, protocol);
    if (descriptor >= 0) setsockopt(descriptor, SOL_SOCKET, SO_MARK, &mark, sizeof mark);
    return descriptor;
}
