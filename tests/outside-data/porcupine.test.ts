import { describe, expect, test } from 'vitest';
import { casRegister, certificateFault, kvText, linearizable, readHistory } from '../../checkers/index.js';
import { dataSet } from './data-set.js';

const histories = dataSet('porcupine');

function rows(): [file: string, verdict: string][] {
  const lines = histories.read('verdicts.csv').trim().split('\n').slice(1);
  return lines.map((line) => line.split(',') as [string, string]);
}

describe("Porcupine's test data", histories.ifPresent, () => {
  test('is complete', () => {
    expect(rows().length).toBe(44);
  });

  test.each(histories.ifPresent.skip ? [] : rows())('%s is %s', (file, verdict) => {
    const read = readHistory(histories.read(file), { file });
    expect(read.format).toBe(file.startsWith('etcd') ? 'etcd-log' : 'jepsen');
    const model = read.format === 'etcd-log' ? casRegister : kvText;
    const result = linearizable(read.history, model, { evidence: true });
    expect(result.verdict).toBe(verdict);
    expect(certificateFault(read.history, model, result)).toBeUndefined();
  });
});
