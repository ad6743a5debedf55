// A shop with the same routes on PostgreSQL and on MariaDB. check.js finds the expected lines by their text.
//
// Each pool has one connection, so requests wait for each other, and a temporary table keeps parallel suites apart.

"use strict";

const { once } = require("node:events");
const http = require("node:http");
const express = require("express");
const createKnex = require("knex");
const Cursor = require("pg-cursor");
const { Sequelize } = require("sequelize");

const { DATABASE_URL, MYSQL_URL } = process.env;

async function openStore({ pool, promises, connect, prepared, stream, begin, placeholder, url, client }) {
  await promises.query("CREATE TEMPORARY TABLE items (id int PRIMARY KEY, stock int)");
  await promises.query("INSERT INTO items VALUES (1, 100), (2, 100)");
  const knex = createKnex({ client, connection: url, pool: { min: 0, max: 1 } });
  const sequelize = new Sequelize(url, { logging: false, pool: { max: 1 } });
  const router = express.Router();

  router.get("/items/:id", async (request, response) => {
    await promises[prepared](`SELECT id, stock FROM items WHERE id = ${placeholder}`, [request.params.id]);
    response.end();
  });

  router.get("/callbacks/:id", (request, response) => {
    const id = Number(request.params.id);
    pool.query(`SELECT ${id} AS one`, () => {
      pool[connect]((_error, connection) => {
        connection.query(`SELECT ${id} AS two`, () => {
          connection.query(`SELECT ${id} AS three`, () => {
            connection.release();
            response.end();
          });
        });
      });
    });
  });

  router.get("/orms/:id", async (request, response) => {
    const id = Number(request.params.id);
    await knex.select(knex.raw(`${id} AS by_knex`));
    await sequelize.query(`SELECT ${id} AS by_sequelize`);
    response.end();
  });

  router.get("/sell", async (request, response) => {
    const connection = await promises[connect]();
    for (const statement of begin) await connection.query(statement);
    await connection.query("UPDATE items SET stock = stock - 1");
    response.end();
    await connection.query(request.query.undo ? "ROLLBACK" : "COMMIT");
    connection.release();
  });

  router.get("/failures", async (_request, response) => {
    // After an error in pool.query, pg would close the connection, and so drop the table.
    const connection = await promises[connect]();
    await connection.query("INSERT INTO items VALUES (1, 0)").catch(() => {});
    await connection[prepared]("SELECT * FROM missing").catch(() => {});
    connection.release();
    response.sendStatus(409);
  });

  router.get("/notes", async (_request, response) => {
    for (const ending of ["a", "b"]) await promises.query(`SELECT length(${placeholder})`, ["x'".repeat(5000) + ending]);
    response.end();
  });

  router.get("/export", async (_request, response) => {
    await stream("SELECT id FROM items");
    response.end();
  });

  return { router, close: () => Promise.all([promises.end(), knex.destroy(), sequelize.close()]) };
}

function postgresDriver(pg) {
  const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 1, idleTimeoutMillis: 0 });
  return {
    pool,
    promises: pool,
    connect: "connect",
    prepared: "query",
    begin: ["BEGIN ISOLATION LEVEL SERIALIZABLE"],
    placeholder: "$1",
    url: DATABASE_URL,
    client: "pg",
    async stream(text) {
      const connection = await pool.connect();
      await connection.query(new Cursor(text)).read(10);
      connection.release();
    },
  };
}

function mysqlDriver(mysql) {
  const pool = mysql.createPool({ uri: MYSQL_URL, connectionLimit: 1 });
  return {
    pool,
    promises: pool.promise(),
    connect: "getConnection",
    prepared: "execute",
    begin: ["SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "START TRANSACTION"],
    placeholder: "?",
    url: MYSQL_URL,
    client: "mysql2",
    stream: (text) => once(pool.query(text), "end"),
  };
}

/** The caller loads the drivers, with `require` or with `import`. */
async function start({ pg, mysql }) {
  const stores = { postgresql: await openStore(postgresDriver(pg)), mysql: await openStore(mysqlDriver(mysql)) };
  const shops = express.Router();
  for (const [system, store] of Object.entries(stores)) shops.use(`/${system}`, store.router);

  const server = express().use("/shops/:shop", shops).listen(0, "127.0.0.1");
  await once(server, "listening");

  return {
    async get(path) {
      const [response] = await once(http.get({ host: "127.0.0.1", port: server.address().port, path }), "response");
      await once(response.resume(), "end");
      return response.statusCode;
    },
    async stop() {
      server.close();
      server.closeAllConnections();
      for (const store of Object.values(stores)) await store.close();
    },
  };
}

module.exports = { start };
