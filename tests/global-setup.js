import { build } from '../tools/build.js';

/** Tests import the sources but run the command from dist, so dist is rebuilt first if it is out of date. */
export function setup(project) {
  buildTargets();
  project.onTestsRerun(buildTargets);
}

function buildTargets() {
  for (const target of onlySimulationTests() ? ['code'] : ['code', 'page', 'types']) {
    const { ok, output } = build(target);
    if (!ok) throw new Error(`building the target "${target}" failed:\n${output}`);
  }
}

/** Tests of the simulation modules need neither the visualizer nor the declarations. */
function onlySimulationTests() {
  const filters = process.argv.slice(2).filter((word) => /^[^-].*\/|\.test/.test(word));
  return (
    filters.length > 0 &&
    filters.every((filter) =>
      /tests\/(engine|protocols|checkers|harness|scenarios|failure-logs|diagnosis|search)/.test(filter),
    )
  );
}
