import { describe, expect, it } from 'vitest';
import { protocols, type Scenario } from '../../harness/index.js';
import { chooseScenario } from '../../host/input/loading/choose-scenario.js';
import { CORE_PROTOCOLS } from '../../scenarios/cap/protocols.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { firstFailureOf, replyMutantsOf, type ReplyMutant } from '../laws/corrupts-replies.js';
import { byTier, NIGHTLY } from '../optional.js';

const SEEDS_MAX = 100;

/** The replies that carry data. Bully's `elect` always returns true, and the generals have no clients. */
const CORE_REPLIES: Readonly<Record<string, readonly string[]>> = {
  raft: ['cas', 'read', 'transferLeadership'],
  paxos: ['propose'],
  bully: [],
  zab: ['cas', 'read'],
  quorum: ['get.context', 'get.values', 'put.context', 'read'],
  'two-generals': [],
  'two-phase-commit': ['beginNamed', 'newKey', 'outcome'],
};

/** These replies describe the route of a request, or who leads. A client has nothing to compare them with. */
const UNCHECKABLE: Readonly<Record<string, readonly string[]>> = {
  raft: ['transferLeadership'],
  'peer-to-peer': ['ping.path'],
  'service-registry': ['work.server'],
};

async function mutantsOfDefaultCampaign(protocol: string): Promise<ReplyMutant[]> {
  return replyMutantsOf(scenarioNamed(await chooseScenario(protocol, 'fuzz')) as Scenario);
}

function survives({ scenario }: ReplyMutant): boolean {
  try {
    const property = firstFailureOf(scenario, SEEDS_MAX)?.property;
    return property === undefined || property === 'no-exceptions';
  } catch (error) {
    // The reply of another transaction has other steps, so the campaign ends with an error about the history.
    if (String(error).includes('does not apply to this history')) return false;
    throw error;
  }
}

const repliesOf = (mutants: readonly ReplyMutant[]): string[] => [...new Set(mutants.map(({ reply }) => reply))].sort();

describe('the default campaign fails if a reply with data is corrupted', () => {
  it.each(byTier(['raft', 'paxos'], CORE_PROTOCOLS))('%s', async (protocol) => {
    const mutants = await mutantsOfDefaultCampaign(protocol);
    expect(repliesOf(mutants)).toEqual(CORE_REPLIES[protocol]);
    const checkable = mutants.filter(({ reply }) => UNCHECKABLE[protocol]?.includes(reply) !== true);
    expect(checkable.filter(survives).map(({ name }) => name)).toEqual([]);
  });

  const others = protocols.map(({ name }) => name).filter((name) => !CORE_PROTOCOLS.includes(name));
  it.each(others)('%s', NIGHTLY, async (protocol) => {
    const mutants = await mutantsOfDefaultCampaign(protocol);
    expect(repliesOf(mutants.filter(survives))).toEqual(UNCHECKABLE[protocol] ?? []);
  });
});
