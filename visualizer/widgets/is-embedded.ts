/** True if the page is shown within another, such as a slide. */
export function isEmbedded(): boolean {
  return 'embed' in document.documentElement.dataset;
}
