// The same work on each driver that app.js lacks. check.js finds the expected lines by their text.

import { createRequire } from "node:module";
import { integer, pgTable } from "drizzle-orm/pg-core";
import { drizzle } from "drizzle-orm/postgres-js";
import postgres from "postgres";

const require = createRequire(import.meta.url);
const CREATE = "CREATE TEMPORARY TABLE notes (id int PRIMARY KEY); INSERT INTO notes VALUES (1), (2)";
const UPDATE = "UPDATE notes SET id = id";
const DUPLICATE = "INSERT INTO notes VALUES (1)";

async function onPostgres() {
  const sql = postgres(process.env.DATABASE_URL, { max: 1 });
  await sql.unsafe(CREATE);
  return {
    read: async (id) => await sql`SELECT id AS of_postgres FROM notes WHERE id = ${id}`,
    write: () => sql.begin((inner) => inner.unsafe(UPDATE)),
    fail: () => sql.unsafe(DUPLICATE),
    orm: async () => await drizzle(sql).select().from(pgTable("notes", { id: integer() })),
    run: (text) => sql.unsafe(text),
    close: () => sql.end(),
  };
}

function onSqlite(database) {
  database.exec(CREATE);
  const select = database.prepare("SELECT id FROM notes WHERE id = ?");
  const update = () => database.prepare(UPDATE).run();
  return {
    read: (id) => select.get(id),
    write: database.transaction?.(update) ?? (() => [database.exec("BEGIN"), update(), database.exec("COMMIT")]),
    fail: () => database.exec(DUPLICATE),
    run: (text) => database.exec(text),
    close: () => database.close(),
  };
}

async function lockWithKnex() {
  const knex = require("knex")({ client: "better-sqlite3", connection: { filename: ":memory:" }, useNullAsDefault: true });
  await knex("sqlite_master").forUpdate();
  await knex("sqlite_master").forShare();
  await knex("sqlite_master");
  await knex.destroy();
}

export const stores = {
  postgres: onPostgres,
  "better-sqlite3": () => ({ ...onSqlite(require("better-sqlite3")()), orm: lockWithKnex }),
  "node-sqlite": () => onSqlite(new (require("node:sqlite").DatabaseSync)(":memory:")),
};
