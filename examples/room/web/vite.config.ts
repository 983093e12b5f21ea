import { fileURLToPath } from "node:url";
import { defineConfig } from "vite";

const local = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const game = { target: "http://127.0.0.1:8080", ws: true };

export default defineConfig({
  base: "./", // a proxy may publish the game under a path prefix
  // In a game of your own: npm install ../troupe/clients/ts
  resolve: { alias: { "@troupe/client": local("../../../clients/ts/src/index.ts") } },
  build: { target: "es2022", assetsInlineLimit: 0, modulePreload: { polyfill: false } },
  // `npm run dev` serves the page on its own port, and forwards these paths to the game server.
  server: { fs: { allow: [local("../../..")] }, proxy: { "/account": game, "/login": game, "/gate": game } },
});
