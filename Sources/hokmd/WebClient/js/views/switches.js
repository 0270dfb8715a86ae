// The switches for sound and for notifications.

import { canRemind, isReminding, setReminder } from "../call.js";
import { h, keyed, setAttribute } from "../dom.js";
import { icon } from "../faces/icons.js";
import { t } from "../i18n.js";

export class SoundSwitch {
  constructor(app) {
    this.element = h("button", {
      class: "round", type: "button", "aria-label": t("sound"), title: t("sound"), data: { tool: "sound" },
      onclick: () => app.change("sound", !app.model.settings.sound),
    });
  }

  update({ settings }) {
    setAttribute(this.element, "aria-pressed", String(settings.sound));
    keyed(this.element, String(settings.sound), () => icon(settings.sound ? "sound" : "muted"));
  }
}

/// Returns "Remind me", or null if the browser has no notifications.
export function remindSwitch(app) {
  if (!canRemind()) return null;
  return h("button", {
    class: "switch", type: "button", role: "switch", "aria-checked": String(isReminding(app.model.settings)),
    data: { action: "remind" },
    onclick: async () => {
      const isOn = await setReminder(app, !isReminding(app.model.settings));
      // The waiting room and the settings each have a switch.
      for (const element of document.querySelectorAll("[data-action=remind]")) element.setAttribute("aria-checked", isOn);
    },
  }, icon("bell"), t("remind"));
}
