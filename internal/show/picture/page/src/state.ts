import type { ScaleLinear } from "d3-scale";
import type { Light } from "./causality";
import type { Lanes } from "./lanes";
import type { Picture } from "./picture";
import type { Found } from "./search";

/** What the page shows below the strip: the charts, the spread of each value, or the space-time diagram. */
export type View = "state" | "values" | "messages";

/** The state of the view. */
export interface State {
  picture: Picture;
  readonly lanes: Lanes;
  x: ScaleLinear<number, number>; // maps µs to pixels in the diagram
  top: number; // vertical scroll offset in pixels
  width: number;
  height: number;
  readonly hiddenTypes: Set<string>; // by name, because each picture of a large run numbers its strings anew
  light: Light | null;
  found: Found;
  at: number; // index of the search result that is shown
  follow: boolean; // whether only the search results are shown
  view: View;
  moment: { at: number; node: number } | null; // where a click in a chart or on a log line led; node is -1 if there is none
  loaded: [number, number]; // the time range whose messages are loaded
  moving: boolean; // whether the view is moving, so that frames must be drawn quickly
}
