import { operationsOf } from '../history/operation.js';
import { isValueRecord, sameValue, showValue } from '../values.js';
import { operationsNamed, WorkloadFindings, type Workload } from './workload.js';
import { signatureOf } from '../history/signature.js';

/**
 * Maelstrom's `echo` workload. Every `echo` must succeed, and its result must be its argument, or a message that has
 * the argument in its field `echo`.
 */
export const echo: Workload = {
  name: 'echo',
  summary: 'clients send a payload to a node, which must send it back',
  signature: signatureOf({ echo: { takes: 'value', replies: 'echo' } }),
  anomalies: {
    'wrong-echo': 'the reply differs from the payload',
    'no-echo': 'a request failed or got no reply',
  },
  knows: ({ f }) => f === 'echo',
  judge(history, options = {}) {
    const operations = operationsNamed(operationsOf(history), ['echo'], 'echo');
    const findings = new WorkloadFindings(options);
    for (const { id, input, output, outcome, error } of findings.take(operations.length) ? operations : []) {
      const sent = (): string => `operation ${id} sent ${showValue(input)}`;
      const echoed = isValueRecord(output) && 'echo' in output ? output['echo'] : output;
      // An operation without an error was still open when the history ended.
      if (outcome !== 'ok' && error !== undefined) findings.add('no-echo', [id], () => `${sent()}: ${error}`);
      else if (outcome === 'ok' && !sameValue(output, input) && !sameValue(echoed, input))
        findings.add('wrong-echo', [id], () => `${sent()}, but got ${showValue(echoed)} back`);
    }
    if (!operations.some(({ outcome }) => outcome === 'ok')) findings.comparedNothing('no request was answered');
    return findings.result('echo', operations.length);
  },
};
