"""Random days of an operator: see operator_days_test.py."""
