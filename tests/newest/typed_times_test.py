"""Tests dates in msgspec, on which lightkube's models of Kubernetes are built."""
import unittest

import stores_test


class Models(stores_test.Case):
    fake = "kubernetes"

    def test_a_date_is_encoded_and_decoded(self):
        seen = self.seen("""import msgspec
text = msgspec.json.encode(datetime.datetime(2020, 1, 2, tzinfo=datetime.UTC))
seen.extend([text.decode(), str(msgspec.json.decode(text, type=datetime.datetime))])""")
        self.assertEqual(seen, [repr('"2020-01-02T00:00:00Z"'), "'2020-01-02 00:00:00+00:00'"])


if __name__ == "__main__":
    unittest.main()
