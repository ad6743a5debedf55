// The third parties, a geocoder and a carrier. They are not instrumented.

const { createServer } = require("node:http");
const { active, sleep, work } = require("./common");

async function geocoder(request, response) {
  await work(active("geocoder-tail") && Math.random() < 0.5 ? 1100 : 35);
  response.end(JSON.stringify({ zone: Math.floor(Math.random() * 9) }));
}

async function carrier(request, response) {
  if (active("carrier-hangs")) await sleep(5000);
  const limited = active("carrier-rate-limit") && Math.random() < 0.7;
  await work(limited ? 5 : 70);
  response.writeHead(limited ? 429 : 201).end("{}");
}

createServer({ geocoder, carrier }[process.argv[2]]).listen(Number(process.env.PORT), process.env.HOST);
