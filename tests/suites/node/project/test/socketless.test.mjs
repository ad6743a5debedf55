// Requests that use no socket, for any runner.

import assert from "node:assert/strict";
import fastify from "fastify";
import { Hono } from "hono";
import { stores } from "../notes.mjs";

const { it } = globalThis.it ? globalThis : await import("node:test");

const frameworks = {
  fastify(work) {
    const app = fastify().post("/api/notes/:id", async (request, reply) => reply.code(await work(request.params.id)).send());
    return async (url) => (await app.inject({ method: "POST", url, body: {} })).statusCode;
  },

  hono(work) {
    const app = new Hono().basePath("/api").use((_, next) => next());
    app.post("/notes/:id", async (context) => context.text("", await work(context.req.param("id"))));
    return async (url) => (await app.request(url, { method: "POST" })).status;
  },
};

for (const [framework, serve] of Object.entries(frameworks)) {
  async function visit(work, id = 1) {
    const post = serve(async (id) => {
      try {
        await work(id);
        return 200;
      } catch {
        return 409;
      }
    });
    return post(`/api/notes/${id}?token=1`);
  }

  for (const [driver, open] of Object.entries(stores)) {
    it(`${framework} on ${driver}`, async () => {
      const store = await open();
      assert.deepEqual(await Promise.all([visit(store.read, 1), visit(store.read, 2)]), [200, 200]);
      assert.equal(await visit(store.write), 200);
      assert.equal(await visit(store.fail), 409);

      await store.run("BEGIN");
      await visit(async () => {
        for (const text of ["SELECT 1", "SAVEPOINT a", "SAVEPOINT a", "ROLLBACK TO a", "RELEASE a", "RELEASE a", "SELECT 2"]) await store.run(text);
      });
      await store.run("ROLLBACK");

      if (store.orm) assert.equal(await visit(store.orm), 200);
      await store.close();
    });
  }
}
