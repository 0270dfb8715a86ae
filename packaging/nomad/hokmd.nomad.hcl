# The balancers and the scaler. They are the cluster's voters, so each has a fixed name and a host
# volume (client.hcl). See docs/deploying.md.
variable "image" {
  description = "The image of `make image`, as the clients can pull it"
  type        = string
}

variable "balancers" {
  description = "At least 2. Each needs a host volume hokmd-balancer[N]"
  type        = number
  default     = 2
}

variable "players_port" {
  description = "0 for any free port, behind a proxy that finds the service hokmd"
  type        = number
  default     = 8080
}

variable "min_servers" {
  type    = number
  default = 2
}

variable "max_servers" {
  type    = number
  default = 20
}

locals {
  # `bootstrap-expect` is a majority of balancers and scaler, so they found one cluster at most.
  # hokmd-server.nomad.hcl explains the folder of the key.
  configuration = <<-EOT
    gossip: "{{ env "NOMAD_ADDR_gossip" }}"
    join: [{{ range nomadService "hokmd-gossip" }}"{{ .Address }}:{{ .Port }}", {{ end }}]
    bootstrap-expect: ${max(var.balancers, 2)}
    key-file: /secrets/keys/cluster.key
    state-dir: /var/lib/hokmd
    audit-log: /var/lib/hokmd/audit.log
    {{ if nomadVarExists "nomad/jobs/hokmd" }}{{ with nomadVar "nomad/jobs/hokmd" }}{{ if .store_url.Value }}
    store-url-file: /secrets/store.url
    {{ end }}{{ end }}{{ end }}
  EOT

  # The servers' job can't read this variable. hokmd reads the file anew for each connection.
  store_url = <<-EOT
    {{ if nomadVarExists "nomad/jobs/hokmd" }}{{ with nomadVar "nomad/jobs/hokmd" }}{{ .store_url }}{{ end }}{{ end }}
  EOT

  # The URL names it with sslrootcert=/secrets/store.crt.
  store_ca = <<-EOT
    {{ if nomadVarExists "nomad/jobs/hokmd" }}{{ with nomadVar "nomad/jobs/hokmd" }}{{ .store_ca }}{{ end }}{{ end }}
  EOT

  # man hokmd-policy.yaml has the keys.
  policy = <<-EOT
    apiVersion: hokmd/v1
    kind: ScalingPolicy
    policy: predictive
    limits: {min: ${var.min_servers}, max: ${var.max_servers}}
    capacity: {playersPerInstance: auto, startTime: auto}
    guards:
      collapse: {drop: 25%, within: 10m, freezeScaleIn: 45m}
      flap: {budget: 6, per: 1h}
      failedAction: {readyWithin: 10m}
    policies:
      buffer: {of: players, free: "max(20%, 60)", hold: 15m}
      thresholds: # Emergencies act under every policy.
        rules:
        - {name: cpu-emergency, when: max(cpu) > 90%, for: 1m, do: up 3, ignoreCooldown: true}
        - {name: memory-emergency, when: max(memory) > 85%, for: 1m, do: up 3, ignoreCooldown: true}
        - {name: errors, when: rate(errors) > 5%, for: 2m, do: up 2, ignoreCooldown: true}
      predictive: {
        forecast: {metric: players, quantile: 0.9993, quantileIn: 0.995, speaksAfter: 2h},
        lead: {out: start, in: 20m}, cushion: 0%, band: 0%, hold: 1m, settle: 35m,
        floor: {buffer: {of: players, free: "max(2%, 20)"}}, fallback: buffer}
    rollout: {strategy: rolling} # A new image in the servers' job replaces the servers.
    provisioner: {type: nomad, job: hokmd-server, spread: true, endpoint: "unix:///secrets/api.sock", tokenFile: /secrets/acl.token}
  EOT
}

job "hokmd" {
  namespace = "hokmd"

  # The image is built for this architecture only.
  constraint {
    attribute = "${attr.cpu.arch}"
    value     = "amd64"
  }

  update {
    max_parallel     = 1
    min_healthy_time = "5s"
    auto_revert      = true
  }

  group "balancer" {
    count = var.balancers

    volume "state" {
      type      = "host"
      source    = "hokmd-balancer"
      per_alloc = true
    }

    network {
      port "gossip" {}
      port "admin" {}
      port "players" {
        static = var.players_port
      }
    }

    service {
      provider = "nomad"
      name     = "hokmd-gossip"
      port     = "gossip"
    }

    service {
      provider = "nomad"
      name     = "hokmd"
      port     = "players"

      check {
        type     = "http"
        path     = "/readyz"
        interval = "2s"
        timeout  = "2s"
      }
    }

    task "hokmd" {
      driver       = "docker"
      user         = "10001:10001"
      kill_timeout = "75s"

      config {
        image           = var.image
        args            = ["--mode", "balancer", "--config", "/local/hokmd.yaml"]
        network_mode    = "host"
        readonly_rootfs = true
        cap_drop        = ["all"]
        security_opt    = ["no-new-privileges"]
      }

      env {
        HOKMD_NAME    = "balancer-${NOMAD_ALLOC_INDEX}"
        HOKMD_MACHINE = "${node.unique.id}"
        HOKMD_PLAYERS = "[::]:${NOMAD_PORT_players}"
        HOKMD_ADMIN   = "127.0.0.1:${NOMAD_PORT_admin}"
      }

      volume_mount {
        volume      = "state"
        destination = "/var/lib/hokmd"
      }

      template {
        data        = local.configuration
        destination = "local/hokmd.yaml"
        change_mode = "noop"
      }

      template {
        data          = "{{ with nomadVar \"nomad/jobs\" }}{{ .key }}{{ end }}"
        destination   = "secrets/keys/cluster.key"
        perms         = "400"
        uid           = 10001
        gid           = 10001
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      template {
        data        = local.store_url
        destination = "secrets/store.url"
        perms       = "400"
        uid         = 10001
        gid         = 10001
        change_mode = "noop"
      }

      template {
        data        = local.store_ca
        destination = "secrets/store.crt"
        change_mode = "noop"
      }

      resources {
        cpu    = 250
        memory = 256
      }
    }
  }

  group "scaler" {
    volume "state" {
      type   = "host"
      source = "hokmd-scaler"
    }

    network {
      port "gossip" {}
      port "admin" {}
    }

    service {
      provider = "nomad"
      name     = "hokmd-gossip"
      port     = "gossip"
    }

    task "hokmd" {
      driver       = "docker"
      user         = "10001:10001"
      kill_timeout = "75s"

      config {
        image           = var.image
        args            = ["--mode", "scaler", "--config", "/local/hokmd.yaml", "--policy", "/local/policy.yaml"]
        network_mode    = "host"
        readonly_rootfs = true
        cap_drop        = ["all"]
        security_opt    = ["no-new-privileges"]
      }

      env {
        HOKMD_NAME    = "scaler"
        HOKMD_MACHINE = "${node.unique.id}"
        HOKMD_ADMIN   = "127.0.0.1:${NOMAD_PORT_admin}"
      }

      # Sets NOMAD_TOKEN to the task's own identity. scaler-acl.hcl has its rights.
      identity {
        env = true
      }

      # A token in this variable replaces the identity, with which Nomad 1.6 registers no job.
      template {
        data        = <<-EOT
          {{ if nomadVarExists "nomad/jobs/hokmd/scaler" }}
          {{ with nomadVar "nomad/jobs/hokmd/scaler" }}{{ .token }}{{ end }}
          {{ else }}{{ env "NOMAD_TOKEN" }}{{ end }}
        EOT
        destination = "secrets/acl.token"
        perms       = "400"
        uid         = 10001
        gid         = 10001
        change_mode = "noop"
      }

      template {
        data        = local.policy
        destination = "local/policy.yaml"
        change_mode = "noop"
      }

      volume_mount {
        volume      = "state"
        destination = "/var/lib/hokmd"
      }

      template {
        data        = local.configuration
        destination = "local/hokmd.yaml"
        change_mode = "noop"
      }

      template {
        data          = "{{ with nomadVar \"nomad/jobs\" }}{{ .key }}{{ end }}"
        destination   = "secrets/keys/cluster.key"
        perms         = "400"
        uid           = 10001
        gid           = 10001
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      template {
        data        = local.store_url
        destination = "secrets/store.url"
        perms       = "400"
        uid         = 10001
        gid         = 10001
        change_mode = "noop"
      }

      template {
        data        = local.store_ca
        destination = "secrets/store.crt"
        change_mode = "noop"
      }

      resources {
        cpu    = 250
        memory = 256
      }
    }
  }
}
