#pragma once

/// How many heap allocations this thread has made since it began.
long hokmd_allocations(void);
