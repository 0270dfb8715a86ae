// Lets a test break the disk and the network of a process, when it is loaded with LD_PRELOAD.
//
// While the file HUNG_FILE exists, no sync returns. While FULL_FILE exists, writes to the store's files
// fail with ENOSPC, and while NO_DRAFT_FILE exists, those of a refill do.
// All sockets get the mark SOCKET_MARK, by which a packet filter finds them. The port REFUSED_PORT refuses.
#define _GNU_SOURCE
#include <errno.h>
#include <netinet/in.h>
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

static int is_file(int descriptor, const char *name) {
    char link[32], path[512] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, name);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off_t offset) {
    const int fails = (exists("FULL_FILE") && is_file(descriptor, "/store.db")) ||
                      (exists("NO_DRAFT_FILE") && is_file(descriptor, "/store.db.new"));
    if (!fails) return syscall(SYS_pwrite64, descriptor, bytes, count, offset);
    errno = ENOSPC;
    return -1;
}

int socket(int domain, int type, int protocol) {
    const int mark = atoi(getenv("SOCKET_MARK")), descriptor = syscall(SYS_socket, domain, type, protocol);
    if (descriptor >= 0) setsockopt(descriptor, SOL_SOCKET, SO_MARK, &mark, sizeof mark);
    return descriptor;
}

int connect(int descriptor, __CONST_SOCKADDR_ARG target, socklen_t size) {
    const struct sockaddr_in *address = *(const struct sockaddr_in **)&target;
    const char *port = getenv("REFUSED_PORT");
    if (!port || address->sin_family != AF_INET || ntohs(address->sin_port) != atoi(port)) {
        return syscall(SYS_connect, descriptor, address, size);
    }
    errno = ECONNREFUSED;
    return -1;
}
