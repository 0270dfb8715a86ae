// The service worker. It stores the latest copy of the page and uses it when the server does not
// answer. The page contains all of its code, so a copy is always complete.

const CACHE = "hokm";
const PAGE = new URL(".", location).pathname;
// How long a player waits for the server before the copy is shown, in milliseconds.
const ANSWER_WITHIN = 3000;

const storedPage = () => caches.match(PAGE).catch(() => null);

// All invitation links share the stored copy, so the usual answer is a 304.
async function download(event, url = PAGE) {
  const stored = await storedPage();
  const version = stored?.headers.get("ETag");
  const response = await fetch(url, { redirect: "manual", headers: version ? { "If-None-Match": version } : {} });
  if (version && response.status === 304) {
    return new Response(stored.body, { headers: Object.fromEntries([...stored.headers, ...response.headers]) });
  }
  if (response.ok) {
    const copy = response.clone();
    // If the storage is full or forbidden, the page still works online.
    event.waitUntil(caches.open(CACHE).then((cache) => cache.put(PAGE, copy)).catch(() => {}));
  }
  return response;
}

async function page(event) {
  const fresh = download(event);
  const usable = fresh.then((response) => (response.status < 500 ? response : null), () => null);
  event.waitUntil(usable);
  const late = new Promise((resolve) => setTimeout(resolve, ANSWER_WITHIN));
  return await Promise.race([usable, late]) ?? await storedPage() ?? fresh;
}

const openTabs = () => clients.matchAll({ type: "window", includeUncontrolled: true });

// The browser has cached the page under the address of its tab. Another address would load it again.
addEventListener("install", (event) => {
  skipWaiting();
  event.waitUntil(openTabs().then((tabs) => download(event, tabs.find(({ url }) => new URL(url).pathname === PAGE)?.url)));
});

addEventListener("fetch", (event) => {
  const { mode, method, url } = event.request;
  if (mode === "navigate" && method === "GET" && new URL(url).pathname === PAGE) event.respondWith(page(event));
});

// A tap on "Your turn" shows the tab of that table. The notification's tag is the room code.
async function showTable(room) {
  const tabs = await openTabs();
  // Some browsers report the address with which a tab was loaded, not its current one.
  const tab = tabs.find(({ url }) => url.includes(room)) ?? tabs[0];
  return tab ? tab.focus() : clients.openWindow(`${PAGE}?room=${room}`);
}

addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(showTable(event.notification.tag));
});
