// A provider of accounts sends everybody back to the first page; this tab remembers which one was asked for.
const place = 'varpulis-way-back';

export const keepWayBack = (path: string): void => sessionStorage.setItem(place, path);

export function takeWayBack(): string | null {
  const path = sessionStorage.getItem(place);
  sessionStorage.removeItem(place);
  return path;
}
