locals {
  backend_group_name = "${var.name}-backends"
}

resource "aws_launch_template" "backend" {
  name_prefix            = "${var.name}-backend-"
  image_id               = data.aws_ami.debian["backend"].id
  instance_type          = var.backend_instance_types[0]
  key_name               = var.ssh_key_name
  user_data              = base64encode(local.user_data["backend"])
  vpc_security_group_ids = [aws_security_group.node["backend"].id]

  iam_instance_profile {
    arn = aws_iam_instance_profile.node["backend"].arn
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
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

resource "aws_autoscaling_group" "backends" {
  name                      = local.backend_group_name
  min_size                  = var.backend_count
  max_size                  = var.backend_count
  desired_capacity          = var.backend_count
  vpc_zone_identifier       = [aws_subnet.private.id]
  capacity_rebalance        = true
  health_check_grace_period = 0 # boot/watchdog.sh applies its own delay.
  default_instance_warmup   = var.replace_after_seconds

  mixed_instances_policy {
    instances_distribution {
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

  # After a change of the template, each new backend starts before an old one is terminated.
  instance_refresh {
    strategy = "Rolling"

    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 200
    }
  }

  tag {
    key                 = "Name"
    value               = "${var.name}-backend"
    propagate_at_launch = true
  }
}
