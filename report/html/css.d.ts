/** A style sheet as text. Vite knows this form of import; tools/bundle.js reads it alike. */
declare module '*.css?raw' {
  const text: string;
  export default text;
}
