// SPDX-License-Identifier: MIT

// A screen of the console, as any package can bring one: mount is given an element, and a place
// with the user's rights, the language and the address of the handler behind it.

const text = {
  en: { items: "Items for sale", item: "item", price: "price", reload: "Read the tables again", done: "All nodes have the new tables.", why: "Reason, for the audit" },
  zh: { items: "在售物品", item: "物品", price: "价格", reload: "重新读取数据表", done: "所有节点均已使用新的数据表。", why: "原因（写入审计）" },
};

const make = (tag, content = "", kind = "") => Object.assign(document.createElement(tag), { textContent: content, className: kind });

async function ask(address, body) {
  const options = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(address, options), answer = await response.json();
  if (!response.ok) throw new Error(answer.error);
  return answer;
}

export function mount(element, place) {
  const t = text[place.lang], panel = make("section", "", "panel"), said = make("span"), table = make("table"), head = make("tr");
  said.setAttribute("role", "status");
  head.append(make("th", t.item), make("th", t.price, "n"));
  const show = async () => {
    const { Shop } = await ask(`${place.base}tables`);
    table.replaceChildren(head, ...Shop.map((item) => {
      const row = make("tr");
      row.append(make("td", item.name), make("td", String(item.price), "n"));
      return row;
    }));
  };
  const line = make("p", "", "line");
  panel.append(make("h2", t.items), table, line);
  if (place.about.may?.includes("operate")) {
    const button = make("button", t.reload, "main");
    button.onclick = async () => {
      const why = place.about.why ? prompt(t.why) : "";
      if (why === null) return;
      button.disabled = true;
      try {
        await ask(`${place.base}reload`, { why });
        await show();
        said.textContent = t.done;
      } catch (failed) {
        said.textContent = failed.message;
      }
      button.disabled = false;
    };
    line.append(button);
  }
  line.append(said);
  element.replaceChildren(panel);
  show().catch((failed) => { said.textContent = failed.message; });
  return () => element.replaceChildren();
}
