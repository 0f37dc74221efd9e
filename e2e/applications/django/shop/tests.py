from django.db import connection
from django.test import TestCase

from shop.models import Product


class TestDatabase(TestCase):
    def test_is_separate_and_writable(self):
        self.assertTrue(connection.settings_dict["NAME"].startswith("test_"))
        self.assertEqual(Product.objects.count(), 0)
        Product.objects.create(name="book")
        self.assertEqual(Product.objects.get().name, "book")
