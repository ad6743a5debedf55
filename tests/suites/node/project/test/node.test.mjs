import * as runner from "node:test";
import mysql from "mysql2";
import pg from "pg";
import { start } from "../app.js";
import serve from "./serve.js";
import defineSuite from "./suite.js";

runner.before(() => serve("/before"));
runner.it("waits for the hook of the file", () => {});

defineSuite(runner, () => start({ pg, mysql }));

runner.describe("overlap", { concurrency: 2 }, () => {
  for (const title of ["first", "second"]) runner.it(title, () => serve("/concurrent"));
});
