#ifndef HOKMD_CKERNEL_H
#define HOKMD_CKERNEL_H

/* Calls that Glibc's Swift module leaves out. Nothing of the system is included here: its types would
   be taken for this module's. */

/* No core dump. 0 when the kernel agrees. */
int hokmd_forbid_dumps(void);

/* No memory for a debugger of the same user; nor may that user read /proc/PID/environ or io then. 0 when
   the kernel agrees. */
int hokmd_hide_memory(void);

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

/* The environment: texts NAME=VALUE, and NULL after the last. */
const char *const *hokmd_environment(void);

#endif
