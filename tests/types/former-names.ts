/**
 * The names that earlier releases exported from each entry point: values, types (with their number of type parameters)
 * and classes. Programs may depend on them, so never remove one.
 */
export const formerNames: Readonly<Record<string, Readonly<Record<'values' | 'types' | 'classes', string>>>> = {
  engine: {
    values: `
      DURATION_UNITS FAULT_FAMILIES OUTLIVED TRACE_FORMAT TRACE_VERSION TRUE_CLOCKS US_PER_MS US_PER_SECOND asProtocolFault
      assert changesBetween choiceKey compileDistribution defineProtocol exp familyOf formatDuration formatPath fromJson
      happenedBefore historyOf invariant inverseNormal isOutlived ln ms nodeId parseDuration plainEquals pow readEntry
      readItem readOnly readTrace seconds toInteger toJson valueAt vectorClocks writeTrace
    `,
    types: `
      Action AnyProtocol Budget BugOf<1> Change ChoiceLog ChoicesOptions ClientsConfig ClockConfig Damage DeepReadonly<1>
      Definition<1> DiskConfig DiskHandlers<1> Distribution DurableOf<1> Ending Fault FaultFamily FaultNote Future History
      HistoryEvent HostServices IdleFault Invariant<2> LinkException LinkRule Message<1> MessageHandlers<1> MessageOfType<2>
      MessageType<1> Micros NetworkConfig Node<1> NodeId NodeView<1> Nothing ObservedEvent Observer OperationSpec
      OptionsOf<1> PartitionShape Plain PlantedBug ProcessId Protocol<1> Random Request<2> RequestHandlers<1> RequestName<1>
      RequestRef<2> Role RunRecord RunResult Sampler ScriptedOperation Session Shape SimulationConfig Start StartReason
      Statistics Stream TargetPolicy TimerHandlers<1> TimerName<1> TraceEvent TraceFile TraceFooter TraceHeader TraceKind
      TraceLevel TraceLog Trigger Value VectorClock Violation VolatileOf<1> Whom World<1>
    `,
    classes: `
      Choices Digest DistributionError InternalError ProtocolFault ReplayMismatch Simulation TraceFileError UsageError
    `,
  },
  checkers: {
    values: `
      CONSISTENCY_LEVELS DEFAULT_BUDGET ISOLATION_LEVELS PHENOMENA READ_LEVELS always appendList breaks broadcastProperties
      casRegister certificateFault conservation consistency consistencyLevels consistencyNamed counter defineModel
      deliveryCounts detectFormat eventually eventuallyAlways evidenceData evidenceSvg exchanger formatConsistency
      formatTransactions formatVerdict formatWeakIsolation historyFormats impliesConsistency impliesLevel isolationLevels
      jepsenLine jsonlLine kv kvText leaderUniqueness leadsTo lease legible linearizable locateProblem log modelNamed models
      multiRegister mutex mutualExclusion onlineBroadcast operationsOf phenomena priorityQueue problemsOf queue readHistory
      register semaphore semaphoreOf set stack transactionalRegister transactions transactionsOf uniqueIds valueFromJson
      valueToJson weakIsolation weakLevels writeEtcdLog writeJepsen writeJsonl writePorcupineKv writeSnapshot
    `,
    types: `
      Anomaly AnomalyClass AnomalyName AnyModel BalanceRead BroadcastEvent BroadcastOptions BroadcastProperty Budget
      CheckOptions ConservationOptions ConsistencyLevel ConsistencyOptions ConsistencyResult Convergence CycleClass
      CycleStep DeliveryEvent DeliveryOptions DeliveryProperty Evidence EvidenceBand EvidenceBar EvidenceData
      EvidenceFinding EvidenceSource Exhausted FormatErrorCode FormatOptions GraphTaken HistoryFormat HistoryProblem
      IsolationLevel IsolationVerdict Json KeyVerdict LeadershipEvent LevelEvidence LevelVerdict LinearizabilityResult
      LocatedEvent LockEvent MicroName MicroOperation Model<1> ModelDefinition<1> NemesisNote ObservedTrace<1> OnlineAnswer
      OnlineOptions Operation OperationRule<1> Phenomenon PropertyFinding<1> PropertyOptions PropertyVerdict<1> ReadHistory
      ReadLevel ReadOptions ShownOperation ShownTransaction Spent Staleness StalenessBound Standing Standpoint TimedState<1>
      Transaction TransactionKind TransactionOptions TransactionsResult Unjudged Verdict WeakIsolationResult WeakLevel
      Window
    `,
    classes: `
      AtMostOnce Conservation FormatError HistoryError JsonlReader LeaderUniqueness MutualExclusion OnlineLinearizability
      OnlineProperty<2> OnlineReads UnknownConsistencyError UnknownLevelError UnknownModelError
    `,
  },
  scenarios: {
    values: `
      BOUND REPRO_FORMAT REPRO_VERSION SETTLING VERSION addedBy capPage capStores catalogue clientsOf compare
      defineExperiment defineScenario drawSwarm excerpt fault judge makeScenario measureCap modelOf nearest notesOf
      parseWith percentAnswered placeOfName protocolNamed protocols quantile readYamlScenario reproSchema runScenario scalar
      scenarioNamed scenarioSchema simulationConfig summarize summaryOf traceFooter traceHeader whyNeverStruck withSettings
    `,
    types: `
      Added Answered Availability CapReport CapStore Comparison CutReport Experiment ExperimentContext ExperimentReport
      JudgedProperty Latency Phase Place Problem RunOptions RunVerdict Scenario ScenarioData ScenarioInput ScenarioParts
      ScenarioRun Settings Swarm Table WorkloadSummary
    `,
    classes: `
      LocatedDocument ScenarioError ScenarioFileError
    `,
  },
  fuzz: {
    values: `
      NO_FAULTS fuzzSeed makeRepro readRepro reproOf runCampaign runSwarm verifyScenario
    `,
    types: `
      CampaignOptions CampaignState Difference FaultOutcome FaultTotals FuzzOptions Host Poison Repro SeedOutcome
      VerifyResult
    `,
    classes: `
    `,
  },
};
