import { sameValue } from '../../../checkers/values.js';
import type { MessageLeg } from './messages.js';
import { contentOf, perRun } from './protocol-views.js';
import type { RunModel } from './run-model.js';

const cacheOf = perRun(() => new Map<MessageLeg, readonly MessageLeg[]>());

/** Groups messages by the step that sent them, which for a duplicate is the step that sent its original. */
const legsByStepOf = perRun((model) => Map.groupBy(model.messages.legs, (leg) => stepOf(model, leg)));

function stepOf({ events, messages }: RunModel, { msg, sentAt }: MessageLeg): number {
  return events[messages.sends.get(msg) ?? sentAt]!.cause;
}

/** Lists a message, its duplicates, and the equal messages that the same step has sent to the same receiver. */
export function copiesOf(model: RunModel, leg: MessageLeg): readonly MessageLeg[] {
  const known = cacheOf(model).get(leg);
  if (known !== undefined) return known;
  const isCopy = (other: MessageLeg): boolean => {
    if (other.msg === leg.msg) return true;
    if (other.to !== leg.to || other.type !== leg.type) return false;
    const content = contentOf(model, leg);
    return content !== undefined && sameValue(content, contentOf(model, other));
  };
  const copies = legsByStepOf(model).get(stepOf(model, leg))?.filter(isCopy) ?? [leg];
  cacheOf(model).set(leg, copies);
  return copies;
}
