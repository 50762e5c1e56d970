import { isObject } from '../../base/objects.js';
import type { Value } from '../../engine/history.js';
import { keyWithinGroup } from '../history/group-key.js';
import { showText, showValue } from '../values.js';
import { copyState } from './copy-state.js';
import type { ModelDefinition } from './model.js';
import { ModelConstants } from './model-constants.js';
import type { OwnCode } from './own-code.js';
import { stateText, UncopyablePart } from './state-text.js';

type StateFunctions<State> = Pick<ModelDefinition<State>, 'init' | 'identity' | 'show'>;

const PLAIN_DATA = 'The checker copies states, so use only records, lists, maps, sets, byte arrays and scalars.';

/** Creates, identifies and formats the states of a user's model. */
export class OwnStates<State> {
  private readonly texts = new WeakMap<object, string>();
  readonly constants = new ModelConstants();
  private hasProbedInit = false;
  readonly functions: Required<StateFunctions<State>>;

  constructor(
    private readonly code: OwnCode,
    definition: StateFunctions<State>,
  ) {
    const init = code.guarded('init', (key?: Value) => definition.init(keyWithinGroup(key)));
    const identity = definition.identity
      ? code.guarded('identity', definition.identity.bind(definition))
      : (state: State) => this.textOf(state);
    const written = definition.show && code.guarded('show', definition.show.bind(definition));
    const show = written && this.constants.protecting(written);
    this.functions = {
      init: (key) => {
        const state = init(key);
        if (!this.hasProbedInit) this.constants.learn([state], [init(key)]);
        this.hasProbedInit = true;
        // A copy would hide a part that it cannot preserve, such as a getter.
        identity(state);
        // The function may return the same object each time.
        return copyState(state);
      },
      identity,
      show: (state) => (show === undefined ? this.defaultText(state) : show(copyState(state), undefined)),
    };
  }

  /** Call this before a state is changed in place. */
  forget(state: State): void {
    if (isObject(state)) this.texts.delete(state);
  }

  /** @throws UsageError unless the state is plain data */
  private textOf(state: State): string {
    const known = isObject(state) ? this.texts.get(state) : undefined;
    if (known !== undefined) return known;
    try {
      const text = stateText(state);
      if (isObject(state)) this.texts.set(state, text);
      return text;
    } catch (error) {
      if (!(error instanceof UncopyablePart)) throw error;
      throw this.code.mistake(`in ${this.code.name}, state${error.path} is ${error.message}`, PLAIN_DATA);
    }
  }

  private defaultText(state: State): string {
    return isObject(state) ? showText(this.textOf(state)) : showValue(state);
  }
}
