# For a trial or a club: two to five servers, without a way in from outside the cluster.
policy:
  limits: {max: 5}
