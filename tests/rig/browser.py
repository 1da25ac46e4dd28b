"""A test case that drives Debian's Chromium, which can reach only 127.0.0.1, also as the insecure origin exporter.test."""
import os
import shutil
import unittest

from selenium import webdriver
from selenium.webdriver.chrome.service import Service

from .waiting import until

FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server",
         "--host-resolver-rules=MAP exporter.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
         *(["--no-sandbox"] if os.geteuid() == 0 else [])]


class Browser(unittest.TestCase):
    """The tests of a class share one browser."""

    @classmethod
    def setUpClass(cls):
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in FLAGS:
            options.add_argument(flag)
        options.ignore_local_proxy_environment_variables()
        cls.browser = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        cls.addClassCleanup(cls.browser.quit)
        cls.browser.set_page_load_timeout(120)

    def resize(self, width, height):
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": True})

    def set_time_zone(self, name):
        self.browser.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": name})
        self.addCleanup(self.browser.execute_cdp_cmd, "Emulation.setTimezoneOverride", {"timezoneId": ""})

    def evaluate(self, expression):
        return self.browser.execute_script("return " + expression)

    def text(self, selector):
        return self.evaluate(f"document.querySelector('{selector}').innerText")

    def open(self, url):
        """Marks the window, to tell an update in place from a reload."""
        self.browser.get(url)
        self.evaluate("window.isFirstLoad = true")

    def await_update(self):
        before = self.text("header time")
        until("the page updates", lambda: self.text("header time") != before)
