/** A message in the packet of a program. It is not part of the digest. */
export interface DecodedMessage {
  readonly label: string;
  /** The content in a few words. Absent if the packet's own data says more, as in a streamed response. */
  readonly detail?: string;
  /** Present if the message began in an earlier packet. */
  readonly isContinued?: true;
  /** Present on a message that rarely explains a failure, such as a ping. */
  readonly isRoutine?: true;
  /** Present on a request to a database, which can affect other clients without sending them a message. */
  readonly isStatement?: true;
  /** The tables that a statement names, with the one that it writes first, or the key of a Redis command. */
  readonly tables?: readonly string[];
}
