// One request to a plain server of node:http.

"use strict";

const { once } = require("node:events");
const http = require("node:http");

module.exports = async function serve(path, handler = (_request, response) => response.end()) {
  const server = http.createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");

  const request = http.request({ method: "POST", host: "127.0.0.1", port: server.address().port, path, agent: false });
  const [response] = await once(request.end("body"), "response");
  await once(response.resume(), "end");
  server.close();
};
