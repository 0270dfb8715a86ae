#ifndef HOKMD_CSQLITE_SHIM_H
#define HOKMD_CSQLITE_SHIM_H

#include <sqlite3.h>

/* Swift can't call variadic functions. */
static inline int hokmd_sqlite_checkpoint_on_close(sqlite3 *database, int is_on) {
    return sqlite3_db_config(database, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, !is_on, (int *)0);
}

#endif
