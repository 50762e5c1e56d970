/**
 * Masks the names and numbers in a message, so that messages with one cause become equal. The names `db2-1` and `db2`
 * become `db-1` and `db` when a part loses its other copies, so all are masked whole.
 */
export function withoutNames(message: string): string {
  return message
    .replaceAll(/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, '#')
    .replaceAll(/(?<=boundary of )[\w-]+|\b[A-Za-z][\w-]*-\d+\b/g, '#')
    .replaceAll(/"[^"]*"|\[[^\]]*\]|\b(?:null|true|false|[a-z])\b|\d+(?:\.\d+)?/g, '#')
    .replaceAll(/[\w#]*#[\w#]*/g, '#')
    .replaceAll(/#(?:[\s,;:|{}[\]()→=]+#)+/g, '#');
}
