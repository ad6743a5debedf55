"""A bank on Django."""
