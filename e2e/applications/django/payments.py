"""A load for benchmarks/scenarios/continuity.py, which describes it. Usage: payments.py STOP_FILE"""

import os
import sys
import time

import django
from django.db import Error, models, transaction

django.setup()


class Wallet(models.Model):
    name = models.TextField(primary_key=True)
    balance = models.BigIntegerField()

    class Meta:
        app_label = "load"
        db_table = "wallet"


class Payment(models.Model):
    wallet = models.TextField()
    number = models.BigIntegerField()

    class Meta:
        app_label = "load"
        db_table = "payment"


@transaction.atomic
def pay(number):
    wallet = Wallet.objects.select_for_update().get(name="django")
    time.sleep(0.02)
    wallet.balance += 1
    wallet.save()
    Payment.objects.create(wallet=wallet.name, number=number)


number = 0
while not os.path.exists(sys.argv[1]):
    number += 1
    start, outcome = time.time_ns() // 10**6, "ok"
    try:
        pay(number)
    except Error as error:
        outcome = getattr(error.__cause__, "sqlstate", None) or "lost"
    print(start, time.time_ns() // 10**6 - start, outcome)
    time.sleep(0.02)
