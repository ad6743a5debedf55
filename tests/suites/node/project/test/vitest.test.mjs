import mysql from "mysql2";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, it } from "vitest";
import { start } from "../app.js";
import { handle } from "../typed.ts";
import serve from "./serve.js";
import defineSuite from "./suite.js";

defineSuite({ describe, it, before: beforeAll, beforeEach, after: afterAll }, () => start({ pg, mysql }));

it.concurrent.each([1, 2])("overlaps %i", () => serve("/concurrent"));

it("has types", () => serve("/typed", handle));
