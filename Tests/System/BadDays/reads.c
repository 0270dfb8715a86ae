// Makes SQLite's reads fail with EIO, when it is loaded with LD_PRELOAD. They fail from the offset
// FAILING_FROM on in each file, while the file FAILING_FILE exists.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread64(int descriptor, void *bytes, size_t count, off_t offset) {
    const int before = errno;
    const int fails = offset >= atol(getenv("FAILING_FROM")) && access(getenv("FAILING_FILE"), F_OK) == 0;
    errno = fails ? EIO : before;
    return fails ? -1 : syscall(SYS_pread64, descriptor, bytes, count, offset);
}
