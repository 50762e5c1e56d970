/** The name of the metric that a study has if its trace has gaps. It is apart from the schema, which is slow to load. */
export const OBSERVED_DOWNTIME = 'observed downtime';
