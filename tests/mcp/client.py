"""Investigates recordings through `causet mcp` with the official client: client.py CAUSET, in the repository."""

import asyncio
import re
import sys

from mcp import Client, StdioServerParameters
from mcp.types import TextContent

INCIDENT = "testdata/recordings/incidents/locked-table.jsonl.zst"
NORMAL = "testdata/normal/rides.jsonl.zst"
RACE = "testdata/recordings/races/tutorial/racy.otlp.zst"
HISTORY = "testdata/cli/input/register.jsonl"
MAX_ANSWER_BYTES = 8000


async def ask(client: Client, tool: str, expected: str, **arguments: object) -> re.Match[str]:
    result = await client.call_tool(tool, arguments)
    [content] = result.content
    assert isinstance(content, TextContent)
    assert not result.is_error, content.text
    assert len(content.text.encode()) <= MAX_ANSWER_BYTES

    match = re.search(expected, content.text, re.DOTALL)
    assert match, f"{tool}: no {expected!r} in\n{content.text}"
    return match


async def investigate(client: Client) -> None:
    tools = (await client.list_tools()).tools
    assert tools
    assert all(tool.annotations and tool.annotations.read_only_hint for tool in tools)

    example = r"postgresql is the likely cause.*example of the cause in \S+ trace (\w+), span (\w+)"
    trace_id, span_id = (await ask(client, "find_causes", example, input=INCIDENT, base=NORMAL)).groups()
    await ask(client, "get_trace", span_id, trace_id=trace_id)
    await ask(client, "get_span", r"db\.\S+ = .*rides", trace_id=trace_id, span_id=span_id)

    await ask(client, "list_attributes", r"gateway.*http\.route")
    await ask(client, "search_traces", "POST /api/rides", input=INCIDENT, where="duration > 200ms")
    await ask(client, "search_traces", r"offset=\d+", limit=1000)
    await ask(client, "group_spans", "/api/quote", by="http.route")
    await ask(client, "find_differences", "postgresql", input=INCIDENT, base=NORMAL)
    await ask(client, "find_races", r"lost update on accounts\.balance", input=RACE)
    await ask(client, "check_history", r"^violated.*register\.jsonl:\d", input=HISTORY)

    assert (await client.call_tool("search_traces", {"input": "README.md"})).is_error


async def main(causet: str) -> None:
    server = StdioServerParameters(command=causet, args=["mcp", INCIDENT, NORMAL, RACE, HISTORY])
    async with Client(server) as client:
        await investigate(client)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
