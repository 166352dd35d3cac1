variable "domain" {
  description = "The domain of your site, such as shop.example.com."
  type        = string
  nullable    = false

  validation {
    condition     = length(var.domain) <= 253 && can(regex("^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])$", var.domain))
    error_message = "domain must be one lower-case DNS name without a scheme or a path, such as shop.example.com."
  }
}

variable "release_url" {
  description = "The HTTPS address of the release folder, which contains install.sh."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^https://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9._~%+/-]*)?$", var.release_url)) && !endswith(var.release_url, "/install.sh")
    error_message = "release_url must be the https:// address of the folder that contains install.sh, without credentials or a query."
  }
}

variable "start_command" {
  description = "A Bash script that runs your application in the foreground, as the user app in /srv/app."
  type        = string
  nullable    = false

  validation {
    condition     = trimspace(var.start_command) != ""
    error_message = "start_command must not be empty."
  }
}

variable "install_command" {
  description = "A Bash script that installs your application, as root in /srv/app. It is retried until it succeeds."
  type        = string
  default     = ""
  nullable    = false
}

variable "app_version" {
  description = "The version to deploy, such as a Git tag. Both commands receive it as APP_VERSION."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = can(regex("^[A-Za-z0-9._+~:@/-]{0,200}$", var.app_version))
    error_message = "app_version must consist of at most 200 letters, digits and the characters . _ + ~ : @ / -"
  }
}

variable "notify" {
  description = "An ntfy or webhook URL that receives alerts from all instances."
  type        = string
  default     = null
  sensitive   = true

  validation {
    condition     = var.notify == null || can(regex("^(?i)(ntfy\\+)?https?://[!-~]+$", var.notify))
    error_message = "notify must be one URL, such as https://ntfy.sh/my-secret-topic."
  }

  validation {
    condition     = var.notify == null || !contains(keys(var.balancer_settings), "notify")
    error_message = "notify must not also be set in balancer_settings."
  }
}

variable "port" {
  description = "The port on which your application listens. Both commands receive it as PORT."
  type        = number
  default     = 8080
  nullable    = false

  validation {
    condition     = var.port == floor(var.port) && var.port >= 1 && var.port <= 65535 && !contains([22, 9999], var.port)
    error_message = "port must be a whole number from 1 to 65535, except 22 (SSH) and 9999 (gossip)."
  }
}

variable "health_check_path" {
  description = "The path that the health check requests."
  type        = string
  default     = "/"
  nullable    = false

  validation {
    condition     = can(regex("^/[!-~]*$", var.health_check_path))
    error_message = "health_check_path must begin with a slash and contain only printable ASCII characters without spaces."
  }
}

variable "replace_after_seconds" {
  description = "How long the application may be unhealthy, including its installation, before the instance is replaced."
  type        = number
  default     = 600
  nullable    = false

  validation {
    condition     = var.replace_after_seconds == floor(var.replace_after_seconds) && var.replace_after_seconds >= 30 && var.replace_after_seconds <= 86400
    error_message = "replace_after_seconds must be a whole number from 30 to 86400."
  }
}

variable "serve_options" {
  description = "Further arguments of `scrimplb serve`, such as [\"--body-limit\", \"50m\"]."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "balancer_settings" {
  description = "Keys and values for `scrimplb set` on the balancer, such as email."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for key in keys(var.balancer_settings) : can(regex("^[a-z][a-z0-9-]*$", key))])
    error_message = "The keys of balancer_settings must be names of settings, such as email."
  }
}

variable "backend_count" {
  description = "The number of backends."
  type        = number
  default     = 2
  nullable    = false

  validation {
    condition     = var.backend_count == floor(var.backend_count) && var.backend_count >= 0 && var.backend_count <= 100
    error_message = "backend_count must be a whole number from 0 to 100."
  }
}

variable "backend_on_demand_count" {
  description = "How many of the backends are on-demand instances, which keep running when AWS has no spot capacity."
  type        = number
  default     = 0
  nullable    = false

  validation {
    condition     = var.backend_on_demand_count == floor(var.backend_on_demand_count) && var.backend_on_demand_count >= 0 && var.backend_on_demand_count <= 100
    error_message = "backend_on_demand_count must be a whole number from 0 to 100."
  }
}

variable "backend_instance_types" {
  description = "The instance types from which AWS chooses backends. All need the same architecture."
  type        = list(string)
  default     = ["t4g.nano", "t4g.micro"]
  nullable    = false

  validation {
    condition     = length(var.backend_instance_types) > 0
    error_message = "backend_instance_types must contain at least one instance type."
  }
}

variable "balancer_instance_type" {
  description = "The instance type of the balancer."
  type        = string
  default     = "t4g.nano"
  nullable    = false
}

# The ID of a zone that the same plan creates is unknown, and might still be null. But a plan knows
# that no string equals false, so the variable has that default and no type.
variable "route53_zone_id" {
  description = "The ID of a Route 53 hosted zone in which to create the domain's A record."
  default     = false
  nullable    = false
}

variable "ssh_key_name" {
  description = "An EC2 key pair for the user admin on all instances."
  type        = string
  default     = null
}

variable "ssh_cidrs" {
  description = "IPv4 networks that may connect to the balancer with SSH."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for cidr in var.ssh_cidrs : can(cidrnetmask(cidr))])
    error_message = "ssh_cidrs must contain IPv4 networks, such as 198.51.100.7/32."
  }
}

variable "name" {
  description = "The prefix of all resource names. Each deployment in a region needs its own."
  type        = string
  default     = "scrimplb"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,22}[a-z0-9]$", var.name))
    error_message = "name must consist of 2 to 24 lower-case letters, digits and hyphens, begin with a letter and not end with a hyphen."
  }
}

variable "vpc_cidr" {
  description = "The IPv4 network of the new VPC."
  type        = string
  default     = "10.80.0.0/16"
  nullable    = false

  validation {
    condition     = can(cidrnetmask(var.vpc_cidr)) && can(regex("^(10\\.|172\\.(1[6-9]|2[0-9]|3[01])\\.|192\\.168\\.).*/(1[6-9]|20)$", var.vpc_cidr))
    error_message = "vpc_cidr must be a private IPv4 network with a prefix length from 16 to 20, such as 10.80.0.0/16."
  }
}
