// Replaces the parts of a phone that a headless browser lacks, and records their use in `device`.

const device = { vibrations: [], notes: 0, audio: "none", locks: 0, asked: 0, answer: "denied", shown: [], hidden: false };
globalThis.device = device;

Object.defineProperty(document, "hidden", { get: () => device.hidden });
device.hide = (hidden) => {
  device.hidden = hidden;
  document.dispatchEvent(new Event("visibilitychange"));
};

navigator.vibrate = (pattern) => device.vibrations.push(pattern);
navigator.wakeLock.request = async () => {
  device.locks++;
  return { release: () => device.locks-- };
};

globalThis.AudioContext = class extends OfflineAudioContext {
  constructor() { super(1, 128, 44100); }
  async resume() { device.audio = "running"; }
  async suspend() { device.audio = "suspended"; }
  createOscillator() {
    device.notes++;
    return super.createOscillator();
  }
};

Object.defineProperty(Notification, "permission", { get: () => (device.asked ? device.answer : "default") });
Notification.requestPermission = async () => {
  device.asked++;
  return device.answer;
};
Object.assign(ServiceWorkerRegistration.prototype, {
  showNotification: async (title) => device.shown.push(title),
  getNotifications: async () => device.shown.map(() => ({ close: () => device.shown.pop() })),
});
