from flask import Flask, Response, jsonify

import endings

app = Flask("endings")
for end in endings.PLAIN:
    app.add_url_rule(f"/{end.__name__}", end.__name__, lambda end=end: jsonify(end()))
app.add_url_rule("/late_throw", "late_throw", lambda: Response(endings.late_throw()))
