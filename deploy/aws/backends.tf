# Each version of the backends has its own scaling group. An apply creates the new group, waits until
# the balancer serves all of its instances, and only then deletes the old group.
#
# An instance refresh could not roll back: the provider stores the new template in the group before
# it starts the refresh (hashicorp/terraform-provider-aws#34189).

locals {
  # A name cannot contain a dot, so these prefixes match no group of another deployment.
  group_prefixes = { balancer = "${var.name}-balancer.", backend = "${var.name}-backends." }

  # This is the time allowed for replacing the balancer and installing Scrimp LB.
  boot_seconds       = 600
  deployment_seconds = local.boot_seconds + var.replace_after_seconds

  live_group_parameter = "/scrimplb/${var.name}/live-group"
}

resource "aws_launch_template" "backend" {
  name_prefix            = "${var.name}-backend-"
  image_id               = data.aws_ami.debian["backend"].id
  instance_type          = var.backend_instance_types[0]
  key_name               = var.ssh_key_name
  user_data              = local.user_data["backend"]
  vpc_security_group_ids = [aws_security_group.node["backend"].id]

  iam_instance_profile {
    arn = aws_iam_instance_profile.node["backend"].arn
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
    instance_metadata_tags      = "enabled" # A tag contains the name of the group.
  }

  block_device_mappings {
    device_name = data.aws_ami.debian["backend"].root_device_name

    ebs {
      volume_type           = "gp3"
      volume_size           = 8
      encrypted             = true
      delete_on_termination = true
    }
  }

  lifecycle {
    precondition {
      condition     = length(distinct([for type in var.backend_instance_types : local.architectures[type]])) == 1
      error_message = "backend_instance_types must not mix ARM and x86 instance types."
    }

    precondition {
      condition     = local.user_data_fits["backend"]
      error_message = "The backends' user data exceeds EC2's limit of 16 KB. Let install_command download a longer script."
    }
  }
}

# boot/site.sh orders groups by the time in their names. The provider's own suffix may be random.
resource "terraform_data" "deployment" {
  input = formatdate("YYYYMMDDhhmmss", timestamp())
  triggers_replace = sha256(jsonencode([
    aws_launch_template.backend.id, local.user_scripts["backend"], var.backend_instance_types, var.ssh_key_name,
    aws_iam_instance_profile.node["backend"].arn, aws_security_group.node["backend"].id, data.aws_ami.debian["backend"].id,
  ]))

  lifecycle {
    ignore_changes = [input]
  }
}

resource "aws_autoscaling_group" "backends" {
  name_prefix = format(
    "%s%.8s.%s", local.group_prefixes.backend, terraform_data.deployment.triggers_replace, terraform_data.deployment.output
  )
  min_size                  = 0 # A failed deployment empties its own group.
  max_size                  = var.backend_count
  desired_capacity          = var.backend_count
  vpc_zone_identifier       = [aws_subnet.private.id]
  capacity_rebalance        = true
  health_check_grace_period = 0 # boot/watchdog.sh applies its own delay.
  wait_for_capacity_timeout = "${local.deployment_seconds}s"

  # In a new account, the first launch fails while AWS creates its role for Auto Scaling.
  ignore_failed_scaling_activities = true

  mixed_instances_policy {
    instances_distribution {
      on_demand_base_capacity                  = var.backend_on_demand_count
      on_demand_percentage_above_base_capacity = 0
      spot_allocation_strategy                 = "price-capacity-optimized"
    }

    launch_template {
      launch_template_specification {
        launch_template_id = aws_launch_template.backend.id
        version            = aws_launch_template.backend.latest_version
      }

      dynamic "override" {
        for_each = var.backend_instance_types
        content {
          instance_type = override.value
        }
      }
    }
  }

  # A replacement is ready before the instance that it replaces is terminated.
  instance_maintenance_policy {
    min_healthy_percentage = 100
    max_healthy_percentage = 200
  }

  # The watchdog extends this timeout while the application is being installed.
  initial_lifecycle_hook {
    name                 = "launch"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 900
    default_result       = "ABANDON"
  }

  initial_lifecycle_hook {
    name                 = "drain"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 180
    default_result       = "CONTINUE"
  }

  tag {
    key                 = "Name"
    value               = "${var.name}-backend"
    propagate_at_launch = true
  }

  # An instance that is still launching can delay the deletion.
  timeouts {
    delete = "${local.deployment_seconds + 600}s"
  }

  lifecycle {
    create_before_destroy = true
  }
}

# This changes only after a deployment has succeeded, and before the old group is deleted.
resource "aws_ssm_parameter" "live_group" {
  name           = local.live_group_parameter
  type           = "String"
  insecure_value = aws_autoscaling_group.backends.name
}
