// How each behavior looks, in the order of the toolbar. An icon is a path on a grid of 24 by 24.
export const APPEARANCE = {
  client: { title: "Client", icon: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M4.5 20c1-3.5 4-5 7.5-5s6.5 1.5 7.5 5" },
  balancer: { title: "Load balancer", icon: "M3 12h18M8 12c4 0 4-7 8-7h5M8 12c4 0 4 7 8 7h5" },
  service: { title: "Service", icon: "M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01" },
  limiter: { title: "Rate limiter", icon: "M4 5h16l-6 8v6l-4-2v-4z" },
  cache: { title: "Cache", icon: "M7 7h10v10H7zM10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4" },
  queue: { title: "Queue", icon: "M3 7h18v10H3zM8 7v10M12 7v10M16 7v10" },
  worker: {
    title: "Worker",
    icon: "M12 6a6 6 0 1 0 0 12 6 6 0 0 0 0-12M12 10.5a1.5 1.5 0 1 0 0 3 1.5 1.5 0 0 0 0-3M12 3v3M12 18v3M3 12h3M18 12h3M5.6 5.6l2.1 2.1M16.3 16.3l2.1 2.1M5.6 18.4l2.1-2.1M16.3 7.7l2.1-2.1",
  },
  store: { title: "Store", icon: "M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0" },
};

/** Returns the titles or the icons, by behavior. @param {"title" | "icon"} field */
export const byBehavior = (field) =>
  Object.fromEntries(Object.entries(APPEARANCE).map(([name, it]) => [name, it[field]]));
