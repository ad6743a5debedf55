from django.db import models


class Account(models.Model):
    owner = models.TextField(unique=True)
    balance = models.IntegerField(default=0)
