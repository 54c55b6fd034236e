"""A rule that a reload adds marks its first results, and withholds false alerts.   usage: new_rule_test.py PROGRAM"""
import re
import time

from api import Api
from program import Program, assert_names, main
from receiver import Receiver
from waiting import wait_until

DAY = int(time.time()) // 86_400 * 86_400 - 10 * 86_400
OLD = "stream Large = Sale .where(amount > 1000) .emit(shop: shop)\n"
NEW = OLD + """connector Pager = http(url: "http://127.0.0.1:{port}/")
stream Daily = Sale .partition_by(shop) .window(1d, align: true) .aggregate(total: sum(amount))
stream Low = Daily .where(total < 200) .alert(to: Pager, message: "low {{shop}}") .emit(shop: shop, total: total)
stream High = Daily .where(total > 300) .alert(to: Pager, message: "high {{shop}}")
"""


class NewRule(Program):
    def sell(self, api, hours):
        """Shop 0 sells 240 a day, shop 1 sells 24, and shop 2 sells 2,400."""
        events = [{"event_type": "Sale", "timestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(DAY + 3600 * hour)), "fields": {"shop": shop, "amount": amount}}
                  for hour in hours for shop, amount in enumerate((10, 1, 100))]
        answer = api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events})
        self.assertEqual(answer.status, 200, answer)
        return [(row["fields"]["shop"], row["fields"]["total"], "_partial" in str(row)) for row in answer.json["output_events"] if row["event_type"] == "Low"]

    def test_a_daily_total_through_a_crash(self):
        for partitions in (1, 2):
            with self.subTest(partitions=partitions):
                pager = Receiver()
                self.addCleanup(pager.server_close)
                self.addCleanup(pager.shutdown)
                api = Api(self, "--state-dir", f"state{partitions}", "--allow-network", "127.0.0.1")
                first = OLD + "stream Keyed = Sale .partition_by(shop) .window(1000) .aggregate(n: count())"
                self.assertEqual(api.call("POST", "/api/v1/pipelines", {"name": "rules", "source": first, "partitions": partitions}).status, 201)
                self.sell(api, range(44))
                self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": NEW.format(port=pager.server_port)}).status, 200)
                self.sell(api, range(44, 46))
                api.kill()
                api.start()
                self.assertEqual(self.sell(api, range(46, 73)), [(0, 40, True), (1, 4, True), (1, 24, False)])
                pager.wait_for(3)
                self.assertEqual(sorted(re.search(r'"((?:high|low) \d)"', body)[1] for _, body, _ in pager.requests), ["high 2", "high 2", "low 1"])
                issue = wait_until(lambda api=api: [each for each in api.call("GET", "/api/v1/overview").json["issues"] if each["cause"]["code"] == "alerts_withheld"], "the health issue")
                assert_names(issue[0]["message"], "Low", "2 alerts")
                api.stop()


if __name__ == "__main__":
    main()
