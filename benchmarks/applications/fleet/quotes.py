# A service without an agent, between web and rates.
from urllib.request import urlopen

from flask import Flask, request

app = Flask(__name__)
settings = {"currency": "EUR"}


@app.get("/list")
def quotes():
    currency = settings["currency"]
    with urlopen("http://rates/list", timeout=3) as answer:
        return {"currency": currency, "rates": answer.read().decode()}


@app.put("/settings")
def configure():
    settings.clear()
    settings.update(request.args)
    return settings


app.run("0.0.0.0", 8000)
