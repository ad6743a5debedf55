// A server that knows nothing of OpenTelemetry. It writes its port to a file.

const { writeFileSync } = require("node:fs");
const { createServer } = require("node:http");

const server = createServer((request, response) => {
  response.statusCode = request.url === "/order" ? 200 : 500;
  response.end("done");
});

server.listen(0, "127.0.0.1", () => {
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  writeFileSync("port", String(port));
  // The agent handles SIGTERM, which would keep the server running.
  process.on("SIGTERM", () => server.close());
});
