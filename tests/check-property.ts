import * as fc from 'fast-check';

/** Runs a property as `fc.assert` does, but returns the details of the run, even if it has failed. */
export async function checkProperty<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values>,
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  await fc.assert(property, {
    seed: 1,
    ...parameters,
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete: resolve })],
  });
  return promise;
}
