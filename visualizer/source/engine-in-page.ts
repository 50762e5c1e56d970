import { isRecord } from '../../base/objects.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import type { EngineAnswer, EngineCall } from '../live/engine-worker.js';
import type { LiveEngine } from '../live/live-engine.js';
import { inflate } from './inflate.js';
import { loadProtocolViews } from './protocol-views.js';
import type { Visit } from './visit.js';

/** The `id` of the element that contains the engine's script. */
const ENGINE_ELEMENT_ID = 'engine';

/** The name under which a visit keeps its `DroppedScenarios`. */
const DROPPED = 'dropped scenarios';

/** The scripts that register dropped scenarios, by the scenarios' names. */
type DroppedScenarios = Readonly<Record<string, string>>;

interface Waiting {
  resolve(value: never): void;
  reject(error: Error): void;
}

/** A client for the engine embedded in the page. The engine runs in a worker, which starts on the first call. */
export class EngineInPage {
  private worker: Promise<Worker> | null = null;
  private readonly waiting = new Map<number, Waiting>();
  private calls = 0;
  private dropped: DroppedScenarios = {};

  constructor(
    private readonly page: Document,
    /** The bundled code of a user's scenario (`PageRecord.own`). */
    private readonly own = '',
  ) {}

  /** Calls a method of `LiveEngine`. Rejects with a user-facing error message. A run that it returns is ready to show. */
  async call<M extends keyof LiveEngine>(
    method: M,
    ...given: Parameters<LiveEngine[M]>
  ): Promise<ReturnType<LiveEngine[M]>> {
    const worker = await (this.worker ??= this.start());
    const number = ++this.calls;
    const call: EngineCall = { number, method, given };
    const answer = await new Promise<ReturnType<LiveEngine[M]>>((resolve, reject) => {
      this.waiting.set(number, { resolve, reject });
      worker.postMessage(call);
    });
    if (!isRun(answer)) return answer;
    await loadProtocolViews(answer);
    // The engine adds the script only to the run of a dropped scenario. Later workers need it too.
    if (answer.own !== undefined) this.dropped = { ...this.dropped, [answer.header.scenario]: answer.own };
    return this.withOwnCode(answer);
  }

  /**
   * Gives the engine the dropped scenarios that a visit had when it began, since a later file may have the same name. A new
   * visit takes over those of the engine.
   */
  enter(visit: Visit): void {
    const dropped = visit.read<DroppedScenarios>(DROPPED) ?? this.dropped;
    if (JSON.stringify(dropped) !== JSON.stringify(this.dropped)) this.stop();
    this.dropped = dropped;
    visit.note(DROPPED, dropped);
  }

  /** Adds the code of a user's scenario to its run, which can then be re-executed here and in a saved page. */
  withOwnCode<Run extends PageRecord>(record: Run): Run {
    const { file, scenario } = record.header;
    return file === undefined ? record : { ...record, own: this.dropped[scenario] ?? this.own };
  }

  /** Terminates the worker, for example when a run takes too long. The next call starts a new one. */
  stop(why = 'stopped'): void {
    const { worker } = this;
    this.worker = null;
    void worker?.then((one) => one.terminate());
    this.failAll(why);
  }

  protected receive(answer: EngineAnswer): void {
    const call = this.waiting.get(answer.number);
    this.waiting.delete(answer.number);
    if ('problem' in answer) call?.reject(new Error(answer.problem));
    else call?.resolve(answer.value as never);
  }

  private async start(): Promise<Worker> {
    const packed = this.page.getElementById(ENGINE_ELEMENT_ID)?.textContent.trim() ?? '';
    if (packed === '') throw new Error('this page was built without an engine');
    const scripts = [await inflate(packed), this.own, ...Object.values(this.dropped)];
    const program = new Blob([scripts.join('\n')], { type: 'text/javascript' });
    const address = URL.createObjectURL(program);
    const worker = new Worker(address);
    worker.onmessage = ({ data }: MessageEvent<EngineAnswer>) => this.receive(data);
    worker.onerror = (event) => {
      event.preventDefault();
      this.failAll(event.message.replace(/^Uncaught (\w*Error: )?/, '') || 'the engine cannot start in this browser');
    };
    return worker;
  }

  private failAll(why: string): void {
    for (const { reject } of this.waiting.values()) reject(new Error(why));
    this.waiting.clear();
  }
}

function isRun(answer: unknown): answer is PageRecord {
  return isRecord(answer) && 'header' in answer;
}
