"""The checks of Tests/System/Dashboard/run. Each takes a cluster and the browser."""
