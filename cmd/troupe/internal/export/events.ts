/** TroupeEventSource receives the one-time events of one type. Each is a snapshot for an empty mirror. */
class TroupeEventSource<T extends object> {
  readonly number: number;
  private readonly shape: ConstructorParameters<typeof View>[1];
  private listeners: ((event: T) => void)[] = [];

  constructor(number: number, shape: ConstructorParameters<typeof View>[1]) {
    this.number = number;
    this.shape = shape;
  }

  /** subscribe calls listener with each event, and returns a function that unsubscribes. */
  subscribe(listener: (event: T) => void): () => void {
    const own = (event: T) => listener(event); // the same function may be given twice
    this.listeners = [...this.listeners, own];
    return () => { this.listeners = this.listeners.filter((other) => other !== own); };
  }

  picture(): unknown { return undefined; }

  take(...push: Parameters<View<T>["take"]>): void {
    const mirror = new View<T>(this.number, this.shape);
    mirror.take(...push);
    if (!mirror.shown) return;
    for (const listener of this.listeners) {
      try {
        listener(mirror.state);
      } catch (err) { // Views would take it for a malformed push
        const log = (globalThis as { console?: { error(err: unknown): void } }).console;
        if (log) log.error(err);
      }
    }
  }
}
