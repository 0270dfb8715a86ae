#ifndef HOKMD_CKERNEL_H
#define HOKMD_CKERNEL_H

/* Calls that Glibc's Swift module leaves out. Nothing of the system is included here: its types would
   be taken for this module's. */

/* No core dump. 0 when the kernel agrees. */
int hokmd_forbid_dumps(void);

/* No memory for a debugger of the same user; nor may that user read /proc/PID/environ or io then. 0 when
   the kernel agrees. */
int hokmd_hide_memory(void);

/* Larger blocks are mapped by themselves, and a thread's heap keeps at most twice as many free bytes at its end. */
void hokmd_set_heap_threshold(int bytes);

/* Returns the free pages of the heap to the kernel. */
void hokmd_trim_heap(void);

/* The machine's memory; 0 when that cannot be known. */
double hokmd_memory_bytes(void);

/* The cores that this process may run on, by its affinity; 0 when that cannot be known. */
int hokmd_cores(void);

/* 1 when something keeps the clock in step, 0 when nothing does, -1 when that cannot be known. */
int hokmd_clock_is_synchronised(void);

/* Whether the kernel's generator has been seeded, so that asking it does not wait. */
int hokmd_entropy_is_ready(void);

/* Whether this process may lock so many more bytes of memory. It tries: what counts is the soft limit, and
   none for a process with CAP_IPC_LOCK. */
int hokmd_may_lock_memory(long bytes);

/* A file's inode, and its time of birth in nanoseconds or else 0. Returns 0 when the kernel has the file. */
int hokmd_file_identity(int folder, const char *name, unsigned long long *birth, unsigned long long *inode);

/* The user whose TCP socket on this machine is connected from one sockaddr to the other, by sock_diag(7); -1
   when no open socket is. It does not block. */
long hokmd_socket_owner(const void *from, const void *to);

/* The program's name and its arguments, and NULL after the last. Swift's CommandLine searches for them
   in front of `environ`, and finds none if a preloaded library has called setenv. */
char *const *hokmd_arguments(void);

/* The environment: texts NAME=VALUE, and NULL after the last. */
const char *const *hokmd_environment(void);

/* The path by which this program was started, with its symbolic links. */
const char *hokmd_program_path(void);

/* Starts a program as an orphan in a new session, with `input` and this process's output. Returns 0 or an
   error number. `group` is its process group, and a child that has ended: until the caller waits for that
   child, no other process can get the number. */
int hokmd_spawn_detached(const char *program, char *const *arguments, char *const *environment, int input,
                         int *process, int *group);

/* Makes the posix_spawn_file_actions_t close all descriptors from `first` on. */
void hokmd_spawn_close_from(void *actions, int first);

/* The most descriptors that one message on a Unix socket carries (SCM_MAX_FD). */
#define HOKMD_DESCRIPTORS_MAX 253

/* Like send(2) without waiting, and passes descriptors with the first byte. */
long hokmd_send_descriptors(int socket, const void *bytes, long count, const int *descriptors, long number);

/* Like recv(2) without waiting. `descriptors` has room for HOKMD_DESCRIPTORS_MAX, and `number` is set to
   how many came. Fails with EMFILE if this process could not take all of them. */
long hokmd_receive_descriptors(int socket, void *bytes, long count, int *descriptors, long *number);

/* Like sendto(2). `source` is NULL, or this machine's address from which the datagram leaves, in a buffer
   that has the size of a struct sockaddr_in6. */
long hokmd_send_datagram(int socket, const void *bytes, long count, const void *target, unsigned target_bytes,
                         const void *source);

/* Makes an IPv6 socket avoid the temporary addresses of RFC 8981, which change every day. */
void hokmd_prefer_stable_source(int socket);

/* The process and user at the other end of a Unix socket. 0 when the kernel has them. */
int hokmd_socket_peer(int socket, int *process, unsigned *user);

#endif
