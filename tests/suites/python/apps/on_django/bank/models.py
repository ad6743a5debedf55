from django.db import models


class Account(models.Model):
    owner = models.CharField(max_length=100, unique=True)
    balance = models.IntegerField(default=0)
