import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { UiAccess } from "./access.js";
import { htmlDocument, ICON, readAsset } from "./assets.js";
import type { LogDirectory } from "./log-directory.js";
import type { ApplicationView } from "./model/application-view.js";
import { renderReport } from "./report.js";

const HTML = "text/html; charset=utf-8";
const HEAD = '<link rel="stylesheet" href="ui.css"><script defer src="ui.js"></script>';
const USED_LINK_HINT =
  "This link has already been used. Get a new one from vc.uiWebUrl, or open the last link that volley history printed.\n";

export interface LiveApplication {
  readonly view: ApplicationView;
  /** Returns a number that grows whenever the view changes. */
  readonly version: () => number;
  readonly cancelJob: (jobId: number, reason: string) => void;
  readonly describeTask: (taskId: number) => Promise<string | undefined>;
}

export function addLiveRoutes(app: FastifyInstance, access: UiAccess, live: LiveApplication): void {
  addPageRoutes(app, access, "live");
  addDataRoutes(app, async () => live.view);
  // Pages poll this. A browser opens six connections to a server, so six tabs that each held a stream would block all requests.
  app.get("/changes", async () => ({ version: live.version() }));
  // It pauses the task and reveals a row, so it is a POST, which the view-only secret may not send.
  app.post("/tasks/:id/stack", async (request, reply) => {
    const id = idOf(request);
    return id === undefined ? reply.code(400).send() : { text: await live.describeTask(id) };
  });
  app.post("/jobs/:id/cancel", async (request, reply) => {
    const id = idOf(request);
    if (id === undefined) return reply.code(400).send();
    live.cancelJob(id, "it was cancelled in the web UI");
    return reply.code(204).send();
  });
}

/** The query parameter `log` selects the application. */
export function addHistoryRoutes(app: FastifyInstance, access: UiAccess, logs: LogDirectory): void {
  addPageRoutes(app, access, "history");
  addDataRoutes(app, (request) => logs.view((request.query as { log?: unknown }).log));
  app.get("/logs", () => logs.list());
}

function addPageRoutes(app: FastifyInstance, access: UiAccess, mode: "live" | "history"): void {
  app.setNotFoundHandler((request, reply) =>
    reply
      .code(request.method === "GET" && !/^\/(jobs\/[^/]*\/cancel|tasks\/[^/]*\/stack)$/.test(request.url) ? 404 : 405)
      .send(),
  );
  // The default handler would send the message, which can contain a path.
  app.setErrorHandler((error: { statusCode?: number; code?: string }, _, reply) =>
    reply.code(error.statusCode ?? 500).send({ code: error.code ?? "INTERNAL" }),
  );
  app.get("/", (_, reply) => reply.type(HTML).send(htmlDocument(mode, HEAD)));
  app.get("/ui.css", (_, reply) => reply.type("text/css; charset=utf-8").send(readAsset("ui.css")));
  app.get("/ui.js", (_, reply) => reply.type("text/javascript; charset=utf-8").send(readAsset("ui.js")));
  // Browsers request this path for every document without an icon link, including the sign-in page and `/metrics`.
  app.get("/favicon.ico", (_, reply) => reply.type("image/svg+xml").send(ICON));
  app.get("/enter", (request, reply) => {
    const { code } = request.query as { code?: unknown };
    const cookie =
      typeof code === "string" ? access.cookieFor(code, request.headers["x-forwarded-proto"] === "https") : undefined;
    if (cookie !== undefined) reply.header("set-cookie", cookie);
    // The browser that has used the link may open it again, for example in a second tab.
    else if (access.scopeOf(request) !== "submit") return reply.code(401).type("text/plain").send(USED_LINK_HINT);
    // Avoid an HTTP redirect: a browser that followed the link from another site would not send the cookie.
    return reply.type(HTML).send('<!doctype html><meta http-equiv="refresh" content="0;url=./"><title>Volley</title>');
  });
}

function addDataRoutes(
  app: FastifyInstance,
  viewOf: (request: FastifyRequest) => Promise<ApplicationView | undefined>,
): void {
  const send = (reply: FastifyReply, data: unknown) => reply.code(data === undefined ? 404 : 200).send(data);
  app.get("/overview", async (request, reply) => send(reply, (await viewOf(request))?.overview()));
  app.get("/profile", async (request, reply) => send(reply, (await viewOf(request))?.profile()));
  for (const [path, method] of [
    ["/jobs/:id", "jobTasks"],
    ["/stages/:id", "stageTasks"],
    ["/computations/:id", "computation"],
    ["/executors/:id", "executor"],
  ] as const) {
    app.get(path, async (request, reply) => {
      const id = idOf(request);
      return id === undefined ? reply.code(400).send() : send(reply, (await viewOf(request))?.[method](id));
    });
  }
  app.get("/report", async (request, reply) => {
    const view = await viewOf(request);
    if (view === undefined) return reply.code(404).send();
    reply.header("content-disposition", 'attachment; filename="volley-report.html"');
    return reply.type(HTML).send(renderReport(view));
  });
}

/** Parses the id in the URL. */
function idOf(request: FastifyRequest): number | undefined {
  const { id } = request.params as { id: string };
  return /^\d{1,9}$/.test(id) ? Number(id) : undefined;
}
