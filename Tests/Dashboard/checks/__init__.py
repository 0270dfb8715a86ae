"""The checks of Tests/Dashboard/run. Each takes a cluster and the browser."""
