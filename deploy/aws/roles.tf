locals {
  bucket_arn = aws_s3_bucket.cluster.arn
  seed_arns  = ["${local.bucket_arn}/scrimplb", "${local.bucket_arn}/scrimplb.d/*"]

  # The ARN is built from the name, so that the policy exists before the first backend boots.
  backend_group_arn = join(":", [
    "arn", data.aws_partition.current.partition, "autoscaling", local.region,
    data.aws_caller_identity.current.account_id, "autoScalingGroup", "*",
    "autoScalingGroupName/${local.backend_group_name}",
  ])

  common_permissions = [
    { Action = ["ssm:GetParameter"], Resource = [aws_ssm_parameter.keyring.arn] },
    # Without this permission, S3 reports a missing object as "access denied".
    { Action = ["s3:ListBucket"], Resource = [local.bucket_arn] },
  ]

  permissions = {
    balancer = [
      {
        Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        Resource = concat(local.seed_arns, ["${local.bucket_arn}/scrimplb.probe"])
      },
      { Action = ["s3:GetObject", "s3:PutObject"], Resource = ["${local.bucket_arn}/${local.backup_key}"] },
    ]
    backend = [
      { Action = ["s3:GetObject"], Resource = local.seed_arns },
      { Action = ["autoscaling:SetInstanceHealth"], Resource = [local.backend_group_arn] },
    ]
  }
}

resource "aws_iam_role" "node" {
  for_each    = toset(["balancer", "backend"])
  name_prefix = "${var.name}-${each.key}-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "node" {
  for_each = aws_iam_role.node
  name     = "scrimplb"
  role     = each.value.name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      for permission in concat(local.common_permissions, local.permissions[each.key]) :
      merge({ Effect = "Allow" }, permission)
    ]
  })
}

resource "aws_iam_instance_profile" "node" {
  for_each    = aws_iam_role_policy.node
  name_prefix = "${var.name}-${each.key}-"
  role        = each.value.role
}
