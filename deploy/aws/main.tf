# Scrimp LB on AWS: one balancer, which is also the NAT instance, and a group of backends.
# README.md describes the variables and the operation.

terraform {
  # Write-only arguments keep the gossip key out of the state.
  required_version = ">= 1.11"

  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.46"
    }
  }
}

data "aws_caller_identity" "current" {}

data "aws_partition" "current" {}

data "aws_region" "current" {}

data "aws_ec2_instance_type" "used" {
  for_each      = toset(concat([var.balancer_instance_type], var.backend_instance_types))
  instance_type = each.key
}

locals {
  region = data.aws_region.current.region

  # Debian's name for the architecture of each instance type.
  architectures = {
    for name, type in data.aws_ec2_instance_type.used :
    name => contains(type.supported_architectures, "arm64") ? "arm64" : "amd64"
  }
}

data "aws_ami" "debian" {
  for_each = {
    balancer = local.architectures[var.balancer_instance_type]
    backend  = local.architectures[var.backend_instance_types[0]]
  }
  most_recent = true
  owners      = ["136693071363"] # The Debian project.

  filter {
    name   = "name"
    values = ["debian-13-${each.value}-*"]
  }
}
