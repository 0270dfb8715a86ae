// Linked into the programs of `make profile` with --wrap=_exit. hokmd ends with _exit, which skips the
// exit handler that writes the counters.
int __llvm_profile_write_file(void);
_Noreturn void __real__exit(int code);

_Noreturn void __wrap__exit(int code) {
    __llvm_profile_write_file();
    __real__exit(code);
}
